package io.onlink.cli;

import io.onlink.config.Config;
import io.onlink.config.ConfigException;
import io.onlink.config.Setting;
import io.onlink.config.StartupException;
import io.onlink.crypto.Key;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.route.KernelException;
import java.io.Console;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** {@code onlink init}: makes this host the first one of a new mesh. */
final class InitCommand {
    /** The name in deploy/systemd and deploy/networkmanager. */
    static final String BRIDGE = "mybr0";

    /** An address for documentation (RFC 5737). Only the kernel is asked for the route to it. */
    private static final Ipv4 ELSEWHERE = Ipv4.parse("192.0.2.1");

    private final Invocation call;
    private final UnaryOperator<String> ask;

    InitCommand(Invocation call) {
        this(call, InitCommand::askAtTerminal);
    }

    /** {@code ask} returns the user's answer to a question, or an empty text. */
    InitCommand(Invocation call, UnaryOperator<String> ask) {
        this.call = call;
        this.ask = ask;
    }

    int run() throws ConfigException, StartupException {
        PrintStream out = call.out();
        AgentStarter starter = new AgentStarter(out);
        HostSettings settings = new HostSettings(call);
        settings.checkPermission();
        if (settings.exist()) {
            throw StartupException.config(
                    "this host already has settings: " + settings.file() + ". To add other hosts, run 'onlink invite'."
                            + " To start a new mesh: onlink leave; onlink cleanup; rm " + settings.file());
        }
        UsedNetworks used = UsedNetworks.of(Path.of("/"));
        if (!settings.has(Setting.OVERLAY_CIDR)) {
            settings.add(Setting.OVERLAY_CIDR, freePrefix(used).toString());
        }
        if (!settings.has(Setting.NODE_IP)) {
            settings.add(Setting.NODE_IP, nodeIp().toString());
        }
        settings.add(Setting.SUBNET, "auto");
        settings.add(Setting.OVERLAY_UNREACHABLE, "true");
        settings.add(Setting.BRIDGE, BRIDGE);
        Config config = settings.check();
        checkOverlay(config, used);
        starter.checkNoneRuns(config);
        if (!settings.has(Setting.ENCRYPT) && !config.insecure() && wantsEncryption()) {
            settings.add(Setting.ENCRYPT, "require");
            config = settings.check();
        }
        if (HostFiles.keys(config.keyFile()).isEmpty()) {
            HostFiles.writeSecret(config.keyFile(), Key.newText(new SecureRandom()) + "\n");
            out.println("created " + config.keyFile() + ", the secret key of the mesh");
        } else {
            out.println("using the key in " + config.keyFile());
        }
        settings.write(config);
        out.println("created " + settings.file() + " for the mesh " + Prefix.joined(config.overlay()));
        if (!settings.has(Setting.ENCRYPT)) {
            out.println(
                    "traffic between hosts is not encrypted; to change that, set 'encrypt: require' there and restart the agent");
        }
        starter.start(settings);
        out.println("To add a host, run this where you can log in to both:");
        out.println("    ssh root@" + config.nodeIp().orElseThrow() + " onlink invite | ssh root@NEW-HOST onlink join");
        return call.written(0);
    }

    private boolean wantsEncryption() {
        String answer = ask.apply("Encrypt traffic between hosts? Firewalls must allow IP protocol 50 (ESP). [y/N] ")
                .strip();
        while (!answer.matches("(?i)y|yes|n|no|")) {
            answer = ask.apply("Answer y or n: ").strip();
        }
        return answer.matches("(?i)y|yes");
    }

    /** Scripts are not asked. */
    @SuppressWarnings("SystemConsoleNull") // Console.isTerminal needs Java 22
    private static String askAtTerminal(String question) {
        Console console = System.console();
        return console == null || !Streams.isTerminal(0) ? "" : Objects.toString(console.readLine("%s", question), "");
    }

    private static Prefix freePrefix(UsedNetworks used) throws StartupException {
        return used.freePrefix()
                .orElseThrow(() -> StartupException.config(
                        "overlay-cidr: this host has routes to all private networks; choose one that is free with"
                                + " --overlay-cidr"));
    }

    private static void checkOverlay(Config config, UsedNetworks used) throws StartupException {
        for (Prefix overlay : config.overlay()) {
            Optional<Prefix> conflict = used.within(overlay);
            if (conflict.isPresent()) {
                throw StartupException.config("overlay-cidr: " + overlay + " contains " + conflict.get()
                        + ", which this host already uses; choose another prefix");
            }
        }
    }

    /** The source address of packets to other networks, or else the host's only address. */
    private static Ipv4 nodeIp() throws StartupException {
        try (LinuxKernel kernel = LinuxKernel.open("tunl0")) {
            Optional<Ipv4> source = kernel.sourceFor(ELSEWHERE).filter(Ipv4::isUnicast);
            if (source.isPresent()) {
                return source.get();
            }
            List<Ipv4> addresses =
                    kernel.dump().addresses().stream().filter(Ipv4::isUnicast).toList();
            if (addresses.size() == 1) {
                return addresses.get(0);
            }
            throw StartupException.config(
                    "node-ip: this host has no default route; give the address at which other hosts reach it with"
                            + " --node-ip" + (addresses.isEmpty() ? "" : ", one of " + addresses));
        } catch (KernelException e) {
            throw StartupException.of(e.errno(), e.text());
        }
    }
}
