package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Defaults;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Outcome;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Problem;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.OwnGrant;
import io.onlink.host.preflight.Overlaps;
import io.onlink.host.preflight.Overlaps.Overlap;
import io.onlink.host.preflight.UsedNetworks;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/** {@code onlink init}: makes this host the first one of a new mesh. */
public final class InitCommand {

    private final Invocation call;
    private final PrintStream out;
    private final Preflight preflight;
    private final Questions questions;

    public InitCommand(Invocation call, Preflight preflight, Questions questions) {
        this.call = call;
        this.out = call.out();
        this.preflight = preflight;
        this.questions = questions;
    }

    public int run(Outcome outcome) throws ConfigException, ExitException {
        HostSettings settings = new HostSettings(call);
        settings.checkPermission();
        NewHost host = new NewHost(call, outcome, settings, preflight, questions);
        OwnAddresses own = OwnAddresses.read();
        boolean isNew = !settings.exist();
        Config config = isNew
                ? create(settings, host, own)
                : call.has(Options.GRANTS) ? renewGrant(settings, host, outcome) : keep(settings, host);
        outcome.changedIf(isNew);
        host.start(config, false);

        out.println("To add a host, run this where you can log in to both:");
        out.println("    "
                + call.overSsh(config.publicIp()
                        .or(config::nodeIp)
                        .or(own::outward)
                        .map(Ipv4::toString)
                        .orElse("THIS-HOST"))
                + (config.grant().isPresent() ? "invite NAME ADDRESS | " : "invite | ")
                + call.overSsh("NEW-HOST") + "join"
                + (call.has(Options.OPEN_FIREWALL) ? " --open-firewall" : ""));
        return call.written(0);
    }

    private Config renewGrant(HostSettings settings, NewHost host, Outcome outcome)
            throws ConfigException, ExitException {
        Config config = settings.existing();
        host.offerFirewall(config, false);
        if (outcome.changedIf(new OwnGrant(settings, out).renew(AuthorityDirectory.usual(call), config))
                && AgentClient.at(config.location()).restart()) {
            host.agentRestarts();
        }
        return settings.stored();
    }

    private void prepareGrants(HostSettings settings) throws ExitException {
        AuthorityDirectory authority = AuthorityDirectory.usual(call);
        if (settings.has(Setting.AUTHORITY) || settings.has(Setting.GRANT)) {
            throw ExitException.config(
                    "--grants creates the authority and the grant; leave out --authority and --grant");
        } else if (authority.exists()) {
            throw authority.leftOver();
        }
        settings.add(Setting.ENCRYPT, "require");
    }

    private Config keep(HostSettings settings, NewHost host) throws ConfigException, ExitException {
        Config config = settings.existing();
        if (!config.seeds().isEmpty() && !settings.has(Setting.SEED)) {
            throw ExitException.config("this host already has settings: " + settings.file()
                    + ". To add other hosts, run "
                    + Problem.inviteAny(config.authority().isPresent())
                    + ". To start a new mesh: " + settings.reset());
        }
        out.println("this host already has these settings; " + settings.file() + " was not changed");
        host.offerFirewall(config, false);
        return config;
    }

    private Config create(HostSettings settings, NewHost host, OwnAddresses own) throws ConfigException, ExitException {
        if (call.has(Options.GRANTS)) {
            prepareGrants(settings);
        }
        if (!settings.has(Setting.OVERLAY_CIDR)) {
            settings.add(Setting.OVERLAY_CIDR, freePrefix().toString());
        }
        boolean chosen = !settings.has(Setting.NODE_IP);
        // With a default route the agent detects its address at each start, so that it may change.
        if (chosen && own.outward().isEmpty()) {
            settings.add(Setting.NODE_IP, own.only().toString());
        }
        if (settings.has(Setting.LAN)) {
            settings.add(Setting.ACCEPT_LANS, String.join(",", settings.values(Setting.LAN)));
        }
        settings.add(Setting.BRIDGE, Defaults.BRIDGE);
        host.addNetwork();
        settings.dropDefaults();
        host.nameNetwork();
        Config config = settings.check();
        checkOverlay(config);
        host.check(config);
        if (call.has(Options.GRANTS)) {
            // The grant has this name, whatever the host is called later.
            settings.add(Setting.NODE_NAME, config.nodeName());
            new OwnGrant(settings, out).found(AuthorityDirectory.usual(call), config);
            config = settings.check();
        }
        write(settings, config);
        List<Prefix> overlay = config.overlay();
        List<Ipv4> underlay = own.all().stream()
                .filter(address -> overlay.stream().noneMatch(prefix -> prefix.contains(address)))
                .toList();
        if (chosen && underlay.size() > 1 && own.outward().isPresent()) {
            out.println("the node IP is " + own.outward().get()
                    + ", by the default route. If other hosts reach this one at another of " + underlay + ", run: "
                    + settings.reset() + "; onlink init --node-ip ADDRESS");
        }
        return config;
    }

    private void write(HostSettings settings, Config config) throws ExitException {
        if (HostFiles.keys(config.keyFile()).isEmpty()) {
            String key = MeshKey.newText(new SecureRandom());
            HostFiles.writeSecret(config.keyFile(), key + "\n");
            noteNewKey(config, MeshKey.parse(key));
            out.println("created " + config.keyFile() + ", the secret key of the mesh");
        } else {
            out.println("using the key in " + config.keyFile());
        }
        settings.write(config);
        out.println("created " + settings.file() + " for the mesh " + Prefix.joined(config.overlay()));
    }

    /** The agent then knows that the mesh has no earlier members to wait for. */
    private static void noteNewKey(Config config, MeshKey key) {
        try {
            new FactsFile(StateDirectory.of(config.stateDir()))
                    .write(FactsFile.Fact.NEW_KEY, List.of(key.fingerprint()));
        } catch (IOException e) {
            // The first start only takes longer. The agent reports a directory that it cannot write.
        }
    }

    private static Prefix freePrefix() throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(Setting.TUNNEL.defaultText())) {
            return UsedNetworks.freePrefix(kernel, Path.of("/"))
                    .orElseThrow(() -> ExitException.config("overlay-cidr: this host has routes to all private"
                            + " networks; choose one that is free with --overlay-cidr"));
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    private static void checkOverlay(Config config) throws ExitException {
        List<Overlap> all = Overlaps.of(config);
        if (!all.isEmpty()) {
            throw ExitException.config("overlay-cidr: " + all.get(0).overlay() + " contains "
                    + all.get(0).used()
                    + ", which this host already uses; choose another prefix."
                    + " To offer a network of this host to the mesh, give --lan");
        }
    }
}
