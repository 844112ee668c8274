package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Seed;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.cli.admin.Invitation;
import io.onlink.command.call.Outcome;
import io.onlink.command.client.AgentClient;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostKeys;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Service;
import io.onlink.command.system.SettingsEdit;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.RejoinFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.command.OwnGrant;
import io.onlink.feature.nat.NatProbe.Sighting;
import io.onlink.feature.report.SeedReport;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code onlink join} on a host that has settings for the mesh. It changes something only if the host reaches no member. */
final class Rejoin {

    private final HostSettings settings;
    private final JoinKeys keys;
    private final Invitation invitation;
    private final Config config;
    private final FactsFile facts;
    private final Outcome outcome;
    private final PrintStream out;
    private boolean changed;
    private boolean stopped;

    Rejoin(HostSettings settings, JoinKeys keys, Outcome outcome, PrintStream out) {
        this.outcome = outcome;
        this.settings = settings;
        this.keys = keys;
        this.invitation = keys.invitation();
        this.config = keys.config();
        this.facts = new FactsFile(StateDirectory.of(config.stateDir()));
        this.out = out;
    }

    /** Whether this host has made the invitation, as when a playbook runs the command on all hosts. A lasting host names itself first. */
    boolean isOwnInvitation() throws ExitException {
        List<Ipv4> own = OwnAddresses.every();
        List<Ipv4> outside = Stream.concat(
                        config.publicIp().stream(),
                        facts.get(Fact.PUBLIC_IP, Ipv4::parse).stream().skip(1))
                .toList();
        return invitation.seeds().stream()
                .flatMap(seed -> seed.address().stream())
                .dropWhile(address -> outside.contains(address) && !own.contains(address))
                .limit(1)
                .anyMatch(own::contains);
    }

    /** Returns whether an agent outside the systemd service is starting again. */
    boolean run(JoinKeys.Relation relation) throws ConfigException, ExitException {
        boolean former = relation == JoinKeys.Relation.FORMER;
        AgentClient agent = AgentClient.at(config.location());
        AgentClient.Contact contact = agent.contact();
        boolean renewed = invitation.isRenewal()
                && outcome.changedIf(new OwnGrant(settings, out)
                        .install(
                                config,
                                invitation.grant().orElseThrow(),
                                invitation
                                        .content(Setting.AUTHORITY)
                                        .orElseThrow(() -> ExitException.config(
                                                "the invitation lacks its authority; get a new one"))));
        if (!former && keys.isOutdated()) {
            out.println("note: the invitation has a key that the mesh has retired; if this host is out, get a new one");
        } else if (former || (contact != AgentClient.Contact.CONNECTED && !isOwnInvitation())) {
            try {
                repair(former, contact == AgentClient.Contact.OUT);
            } catch (ConfigException | ExitException | NoAnswerException e) {
                if (stopped) {
                    var unused = Programs.run("systemctl", "start", Service.NAME);
                }
                throw e;
            }
        }
        if (!changed && !renewed) {
            out.println("this host already has settings for this mesh; " + settings.file() + " was not changed");
        }
        return (changed || renewed) && agent.restart();
    }

    /** The host may be healthy if its agent cannot be asked. Its settings then change only if they are certainly wrong. */
    private void repair(boolean former, boolean isOut) throws ConfigException, ExitException {
        boolean neverJoined = Files.notExists(StateFile.VIEW.in(config.stateDir()))
                && RejoinFile.read(config.stateDir()).isEmpty();
        if (former && config.sharedNat() && !keys.grantHasPlaceholder()) {
            throw ExitException.config("the grant of the invitation lacks a placeholder;"
                    + " invite this host again with its private address and --replace");
        }
        addSeeds(former);
        if ((changed && neverJoined) || (former && config.autoSubnet().isPresent())) {
            // Its claim is from a mesh of its own, or from before it was out. It must not displace a member.
            NodeStateFile state = new NodeStateFile(config.stateDir(), new NodeName(config.nodeName()));
            state.keep(state.nextGeneration(), 0, state.subnets());
        }
        if (former) {
            beginChange();
            keys.replace(out);
            takeGrantedName();
        }
        NatCheck nat = askMembers();
        if (!former) {
            renewGrant(nat);
        }
        List<Ipv4> seen = nat.seen().stream()
                .map(Sighting::address)
                .filter(Ipv4::isPublic)
                .toList();
        boolean wrong = !seen.isEmpty()
                && config.publicIp().filter(fixed -> !seen.contains(fixed)).isPresent();
        if (isOut || former || neverJoined || wrong || !facts.get(Fact.ALONE).isEmpty()) {
            follow(nat, wrong);
        }
    }

    /** A host that was removed may be invited under another name. Its agent starts only with the name of its grant. */
    private void takeGrantedName() throws ConfigException, ExitException {
        String name = invitation.verified().map(Grant::node).orElse(config.nodeName());
        Optional<NodeKeyPair> key = invitation.extras().nodeKey();
        if (key.isPresent() && config.grant().isPresent() && !name.equals(config.nodeName())) {
            new OwnGrant(settings, out).rename(config, name, key.get());
        }
    }

    /** Stops the service. Otherwise a new key file would restart it while this command waits for it. */
    private void beginChange() {
        if (!changed && Service.reads(settings.file()) && Service.isActive()) {
            var unused = Programs.run("systemctl", "stop", "onlink-key.path", Service.NAME);
            stopped = true;
        }
        changed = true;
        outcome.changed();
    }

    /** With {@code all}, the agent also gets those that it has, and so knows that it was invited. */
    private void addSeeds(boolean all) throws ExitException {
        List<Seed> added = facts.get(Fact.SEED, Seed::parse);
        List<Seed> news = invitation.seeds().stream()
                .filter(seed -> (all || !config.seeds().contains(seed)) && !added.contains(seed))
                .toList();
        if (news.isEmpty()) {
            return;
        }
        beginChange();
        keys.write(
                Fact.SEED,
                Stream.concat(news.stream(), added.stream())
                        .limit(Config.MAX_SEEDS / 4)
                        .toList());

        out.println("this host now looks for the mesh at " + SeedReport.names(news));
    }

    /** A running agent has the gossip port. Another port shows the address too, and the agent tests it before it uses it. */
    private NatCheck askMembers() throws ExitException {
        Keyring keyring = config.insecure()
                ? Keyring.INSECURE
                : HostKeys.read(config.keyFile(), config.stateDir()).current();
        try {
            try {
                return NatCheck.ask(invitation, config, keyring, config.gossipPort());
            } catch (MembershipException inUse) {
                return NatCheck.ask(invitation, config, keyring, freePort());
            }
        } catch (MembershipException | IOException e) {
            out.println("note: cannot find out whether this host is behind NAT: " + e.getMessage());
            return new NatCheck(List.of(), List.of(), config.gossipPort());
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    /**
     * An old invitation must not replace a grant that works, so this takes only one that has what the present grant
     * lacks. A host that has left also takes another node key, because {@code invite --replace} has revoked its own.
     */
    private void renewGrant(NatCheck nat) throws ExitException {
        if (config.authority().isEmpty() || invitation.extras().nodeKey().isEmpty()) {
            return;
        }
        try {
            Authority authority =
                    Authority.parse(HostFiles.read(config.authority().get()));
            Grant present = authority
                    .verify(GrantToken.parse(HostFiles.read(config.grant().orElseThrow())))
                    .grant();
            Grant offered = authority
                    .verify(GrantToken.parse(invitation.extras().grant()))
                    .grant();
            List<Ipv4> addresses = Stream.concat(
                            NodeIp.of(config).stream(),
                            nat.translated().stream().map(Sighting::address).limit(config.sharedNat() ? 0 : 1))
                    .toList();
            boolean replaced = !facts.get(Fact.LEFT).isEmpty()
                    && present != null
                    && offered != null
                    && !present.nodeKey().equals(offered.nodeKey());
            if ((replaced || !fits(present, addresses, NodeKeyFile.read(config.stateDir(), config.nodeName())))
                    && fits(offered, addresses, invitation.extras().nodeKey())) {
                beginChange();
                keys.renewIdentity();
                out.println("this host now has the grant and the node key of the invitation");
            }
        } catch (IOException | IllegalArgumentException e) {
            out.println("note: cannot check the grant of this host: " + e.getMessage());
        }
    }

    private boolean fits(@Nullable Grant grant, List<Ipv4> addresses, Optional<NodeKeyPair> key) {
        return grant != null
                && (!config.sharedNat()
                        || key.filter(pair -> grant.nodeIps().contains(Placeholder.of(pair.key())))
                                .isPresent())
                && addresses.stream()
                        .allMatch(address -> grant.excess(
                                        config.nodeName(), address, config.subnets(), key.map(NodeKeyPair::key))
                                .isEmpty());
    }

    /** Lets the agent find its public address, if members see another one than the settings have. */
    private void follow(NatCheck nat, boolean wrong) throws ConfigException, ExitException {
        List<Ipv4> seen = nat.translated().stream()
                .map(Sighting::address)
                .filter(Ipv4::isPublic)
                .toList();
        if (config.autoPublicIp()
                && invitation.extras().witnesses().isEmpty()
                && !facts.get(Fact.PUBLIC_IP).isEmpty()) {
            // No member has a public address, so the agent has none to ask.
            beginChange();
            keys.write(Fact.PUBLIC_IP, List.of());
        }
        Optional<Ipv4> reachedAt = nat.reachedAt().filter(Ipv4::isPublic);
        if (changed && config.autoPublicIp() && reachedAt.isPresent()) {
            // A backup may have an earlier address. With that and a new node key, peers would wait for the old host.
            keys.writePublicIp(reachedAt.get());
        }
        boolean missing = !seen.isEmpty() && !config.isSet(Setting.PUBLIC_IP);
        Map<Setting, String> edits = new EnumMap<>(Setting.class);
        if ((wrong || missing) && !settings.isGiven(Setting.PUBLIC_IP)) {
            edits.put(Setting.PUBLIC_IP, "auto");
        }
        if (!config.isSet(Setting.PRIVATE_NETWORK)) {
            nat.neighbour()
                    .map(Sighting::network)
                    .or(() -> seen.stream()
                            .filter(any -> config.autoPublicIp() || !edits.isEmpty())
                            .map(Ipv4::toString)
                            .findFirst())
                    .ifPresent(name -> edits.put(Setting.PRIVATE_NETWORK, name));
        }
        if (!edits.isEmpty()) {
            Map<String, List<String>> changes = new TreeMap<>();
            edits.forEach((setting, value) -> changes.put(setting.key(), List.of(value)));
            SettingsEdit edit = new SettingsEdit(settings.file(), changes);
            var unused = edit.after(Map.of());
            edit.apply();
            beginChange();
            edits.forEach((setting, value) ->
                    out.println("wrote '" + setting.key() + ": " + value + "' to " + settings.file()));
        }
    }
}
