package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.cli.admin.Invitation;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Outcome;
import io.onlink.command.call.Questions;
import io.onlink.command.call.Streams;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.feature.grants.command.ThisHost;
import io.onlink.host.preflight.Overlaps;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** {@code onlink join}: reads an {@link Invitation} and makes this host a member of its mesh. */
public final class JoinCommand {

    private final Invocation call;
    private final PrintStream out;

    private final Preflight preflight;

    public JoinCommand(Invocation call, Preflight preflight) {
        this.preflight = preflight;
        this.call = call;
        this.out = call.out();
    }

    public int run(Outcome outcome) throws ConfigException, ExitException {
        if (call.flags().stream().anyMatch(flag -> flag.contains(Invitation.START))) {
            throw new ExitException(
                    ExitException.USAGE,
                    "an invitation is secret, but other users can see arguments, and the shell keeps them in its history;"
                            + " run 'onlink join' and paste the invitation");
        } else if (call.flags().stream().anyMatch(flag -> !flag.startsWith("-"))) {
            throw ExitException.config(
                    "join takes no address or other argument; it reads an invitation, which has the mesh key"
                            + "\nWith an invitation: " + call.overSsh("MEMBER") + "invite | onlink join"
                            + "\nWith a seed list: copy /etc/onlink/key from a member, and run:"
                            + " onlink agent --seed MEMBER");
        }

        HostSettings settings = new HostSettings(call);
        settings.checkPermission();
        Invitation invitation = readInvitation();
        settings.addAll(invitation.settings());

        NewHost host = new NewHost(call, outcome, settings, preflight, Questions.atTerminal(call.streams(), true));
        host.addNetwork();
        settings.add(Setting.PUBLIC_IP, "auto");
        for (Setting file : List.of(Setting.AUTHORITY, Setting.GRANT)) {
            if (invitation.files().containsKey(file)) {
                settings.add(file, settings.fileOf(file).toString());
            }
        }
        if (!settings.exist()) {
            host.leaveOutImpossibleDns();
            fitGrant(invitation, settings);
        }
        Config config = settings.exist() ? storedOrGiven(settings) : settings.check();
        JoinKeys keys = new JoinKeys(invitation, config);
        checkStateVolume(keys);
        JoinKeys.Relation relation = relation(keys, settings);
        boolean needsPeer = true;
        if (!settings.exist()) {
            config = create(keys, relation, settings, host, outcome);
            outcome.changed();
        } else if (relation != JoinKeys.Relation.NEW
                || (invitation.content(Setting.KEY_FILE).isEmpty()
                        && settings.existing().insecure())) {
            config = settings.existing();
            host.offerFirewall(config, false);
            Rejoin rejoin = new Rejoin(settings, keys, outcome, out);
            needsPeer = !rejoin.isOwnInvitation();
            if (rejoin.run(relation)) {
                host.agentRestarts();
            }
            // The invitation may have renamed this host.
            config = settings.stored();
        } else {
            throw occupied("this host already has settings", settings);
        }
        try {
            host.start(config, needsPeer);
        } finally {
            Differences.print(config, invitation, out);
        }
        return call.written(0);
    }

    /** An agent does not start at an address that its grant lacks. A host with several addresses takes the granted one. */
    private static void fitGrant(Invitation invitation, HostSettings settings) throws ConfigException, ExitException {
        if (invitation.isRenewal()) {
            throw ExitException.config(
                    "the invitation only renews the grant of a member; invite this host with --replace instead");
        }
        Grant grant = invitation.verified().orElse(null);
        if (grant == null || settings.has(Setting.NODE_IP)) {
            return;
        }
        Ipv4 detected = ThisHost.read(settings.check()).nodeIp();
        if (!grant.nodeIps().contains(detected)) {
            settings.add(
                    Setting.NODE_IP,
                    OwnAddresses.every().stream()
                            .filter(grant.nodeIps()::contains)
                            .findFirst()
                            .orElseThrow(() -> ExitException.config("the grant is for " + grant.nodeIps()
                                    + ", but this host has the address " + detected
                                    + ". If it is behind NAT, invite it again with --node-ip " + detected
                                    + "\nNo settings were written."))
                            .toString());
        }
    }

    /** Checks a host without settings, and writes them. */
    private Config create(
            JoinKeys keys, JoinKeys.Relation relation, HostSettings settings, NewHost host, Outcome outcome)
            throws ConfigException, ExitException {
        Invitation invitation = keys.invitation();
        if (keys.config().autoSubnet().isPresent() && !settings.has(Setting.OVERLAY_CIDR)) {
            throw ExitException.config("the mesh has fixed subnets and no overlay-cidr to choose from;"
                    + " give this host its --subnet\nNo settings were written.");
        }
        checkSeeds(keys.config());
        checkOverlay(keys.config());
        checkFiles(invitation, settings);
        host.check(keys.config());
        NatSetup nat = new NatSetup(keys, settings, out);
        Optional<Ipv4> publicIp = checkNat(nat, keys.config());
        host.nameNetwork();
        settings.dropDefaults();
        Config config = settings.check();
        if (publicIp.isPresent()) {
            if (invitation
                    .verified()
                    .filter(grant -> !grant.nodeIps().contains(publicIp.get()))
                    .isPresent()) {
                outcome.put("public_ip", publicIp.get());
                throw ExitException.config(
                        "the grant lacks this host's public address; invite again with: onlink invite "
                                + config.nodeName() + " " + publicIp.get() + " --node-ip "
                                + ThisHost.read(config).nodeIp() + "\nNo settings were written.");
            }
            keys.writePublicIp(publicIp.get());
        }
        if (relation == JoinKeys.Relation.FORMER) {
            keys.replace(out);
        } else if (relation == JoinKeys.Relation.NEW
                || invitation.extras().nodeKey().isPresent()) {
            keys.writeState();
        }
        if (config.sharedNat() && config.grant().isEmpty()) {
            keys.writeNodeKey(nat.nodeKey());
        }
        write(invitation, settings, config);
        if (config.sharedNat()) {
            host.offerFirewallAgain(config);
        }
        unacceptedLans(config)
                .forEach(lan ->
                        out.println("other hosts reach " + lan + " once they have it in the setting accept-lans"));
        return config;
    }

    /** In Onlink's image, the state directory exists only if a volume is mounted there. Without one, all that is written to it is lost. */
    private void checkStateVolume(JoinKeys keys) throws ExitException {
        Path state = keys.config().stateDir();
        if (!call.isInImage() || Files.exists(state)) {
            return;
        }
        String text = "this container lacks the volume of the agent; add '-v onlink:" + state
                + "' (see \"Container\" in docs/install.md). Without it, ";
        if (keys.invitation().extras().nodeKey().isPresent()) {
            throw ExitException.config(text + "the node key for the grant would be lost.\nNothing was changed.");
        }
        out.println("warning: " + text + "a host that was removed or has lost its seeds cannot return");
    }

    /** Invalid settings are reported later, with the command that removes them. */
    private static Config storedOrGiven(HostSettings settings) throws ConfigException {
        try {
            return settings.storedWithFlags();
        } catch (ConfigException e) {
            return settings.check();
        }
    }

    /** The LANs of this host that the inviting host does not accept. */
    private static List<Prefix> unacceptedLans(Config config) {
        return config.lans().stream()
                .filter(lan -> config.acceptLans().stream().noneMatch(accepted -> accepted.contains(lan)))
                .toList();
    }

    /** After the firewall was opened, because members connect to this host. */
    private Optional<Ipv4> checkNat(NatSetup nat, Config config) throws ExitException {
        try {
            return nat.run(() -> hasWireGuard(config));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (MembershipException e) {
            out.println("note: cannot find out whether this host is behind NAT: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static boolean hasWireGuard(Config config) {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            return kernel.hasWireGuard();
        } catch (KernelException e) {
            return false;
        }
    }

    /** Two virtual machines may have the same address on a card with NAT. */
    private static void checkSeeds(Config config) throws ExitException {
        List<Ipv4> own = OwnAddresses.read().all();
        if (!config.seeds().isEmpty()
                && config.seeds().stream()
                        .allMatch(seed -> seed.address().filter(own::contains).isPresent())) {
            throw ExitException.config(
                    "the invitation leads to " + config.seeds().get(0).host()
                            + ", which is an address of this host. On the host that invites, run 'onlink set node-ip=ADDRESS' with a static address that this host can reach, and invite again");
        }
    }

    /** Refuses a mesh that would take addresses which this host uses now. */
    private void checkOverlay(Config config) throws ExitException {
        if (call.has(Options.OVERLAPPING)) {
            return;
        }
        for (Overlaps.Overlap found : Overlaps.endangered(config)) {
            Prefix overlay = found.overlay();
            if (!found.isConnection()) {
                throw ExitException.config(
                        "overlay-cidr: the mesh's " + overlay + " contains " + found.used()
                                + ", which this host already uses, and a peer's subnet could hide it. Stop using it as a route, an address or a name server,"
                                + " or start the mesh with another --overlay-cidr. To join anyway, add --force\nNothing was changed.");
            }
            throw ExitException.config("overlay-cidr: this host has a connection with "
                    + found.used().base() + ", which is in the mesh's " + overlay
                    + " and would be cut off; start the mesh with another --overlay-cidr, or give"
                    + " --overlay-unreachable false");
        }
    }

    private Invitation readInvitation() throws ExitException {
        try {
            if (Streams.isTerminal(0)) {
                out.println("Paste the invitation, which 'onlink invite' prints on a host of the mesh:");
            }
            Invitation invitation = Invitation.read(call.streams().in());
            // Refuses seeds and grants that cannot be read.
            var unused = List.of(invitation.seeds(), invitation.verified(), invitation.isRenewal());
            return invitation;
        } catch (IOException e) {
            throw ExitException.config("cannot read the invitation: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw ExitException.config(String.valueOf(e.getMessage()));
        }
    }

    /** Refuses a host with a key of another mesh. */
    private static JoinKeys.Relation relation(JoinKeys keys, HostSettings settings) throws ExitException {
        JoinKeys.Relation relation = keys.relation();
        if (relation == JoinKeys.Relation.STRANGER) {
            Path keyFile = keys.config().keyFile();
            List<String> invited =
                    HostFiles.keys(keys.invitation().content(Setting.KEY_FILE).orElseThrow());
            throw occupied(
                    "the invitation has the key " + fingerprint(invited.get(0)) + ", but this host has settings for"
                            + " another mesh, with the key "
                            + fingerprint(HostFiles.keys(keyFile).get(0)) + " in " + keyFile
                            + " (or for the same mesh, if the host that invites was restored from a backup; then let another member invite,"
                            + " or see docs/backups.md)",
                    settings);
        }
        return relation;
    }

    private static String fingerprint(String key) {
        try {
            return MeshKey.parse(key).fingerprint();
        } catch (IllegalArgumentException e) {
            return "unreadable";
        }
    }

    /** Names the command that removes the settings of another mesh. */
    private static ExitException occupied(String why, HostSettings settings) {
        return ExitException.config(
                why + ". To replace them, leave the old mesh, then join again: " + settings.reset());
    }

    private static void checkFiles(Invitation invitation, HostSettings settings) throws ExitException {
        for (Setting file : List.of(Setting.AUTHORITY, Setting.GRANT)) {
            String text = invitation.content(file).orElse(null);
            Path path = settings.fileOf(file);
            if (text != null && Files.exists(path) && !HostFiles.read(path).equals(text)) {
                throw occupied("this host already has " + path, settings);
            }
        }
    }

    /** Writes the settings file last, so that an interrupted command can be repeated. */
    private void write(Invitation invitation, HostSettings settings, Config config) throws ExitException {
        for (Setting file : List.of(Setting.AUTHORITY, Setting.GRANT)) {
            String text = invitation.content(file).orElse(null);
            Path path = settings.fileOf(file);
            if (text != null) {
                HostFiles.writePublic(path, text);
                out.println("created " + path);
            }
        }
        String key = invitation.files().get(Setting.KEY_FILE);
        if (key != null && HostFiles.keys(config.keyFile()).isEmpty()) {
            HostFiles.writeSecret(config.keyFile(), key);
            out.println("created " + config.keyFile() + ", the secret key of the mesh");
        }
        settings.write(config);
        out.println("created " + settings.file());
    }
}
