package io.onlink.feature.names.command;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.names.DnsAnswer;
import io.onlink.feature.workload.Network;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Makes the test lookups of {@code onlink doctor}. They find a dnsmasq that runs with the right files but does not
 * answer, and a host that does not ask dnsmasq.
 */
public final class Lookups {
    private Lookups() {}

    /** Returns the problem that the first failed lookup shows, if any. Call it only while dnsmasq runs. */
    public static Optional<Problem> problem(Config config) throws ExitException {
        String name = config.nodeName().toLowerCase(Locale.ROOT) + NodeName.DOMAIN;
        String resolver = Network.RESOLVER.toString();
        DnsAnswer own = DnsAnswer.ask(resolver, name, 2);
        Path file = Path.of("/etc/resolv.conf");
        List<String> servers = (Files.exists(file) ? HostFiles.readUtf8(file) : "")
                .lines()
                .filter(line -> line.matches("nameserver\\s+[0-9a-fA-F.:]+\\s*"))
                .map(line -> line.split("\\s+", -1)[1])
                .toList();
        if (!own.isAnswer()
                || (servers.stream()
                                .anyMatch(server -> DnsAnswer.ask(server, "", 1).isAnswer())
                        && !DnsAnswer.ask(resolver, "", servers.size() + 1).isAnswer())) {
            return Optional.of(Code.DNS
                    .error("the name server " + resolver + " does not resolve "
                            + (own.isAnswer() ? "names outside the mesh, although this host does" : name))
                    .run("see 'journalctl -u onlink-dns', and try", "systemctl restart onlink-dns"));
        }
        if (own.code() == DnsAnswer.NO_ERROR
                && Programs.run("systemctl", "-q", "is-active", "systemd-resolved")
                        .succeeded()
                && !Programs.run("getent", "hosts", name).succeeded()) {
            return Optional.of(Code.DNS
                    .note("programs on this host do not resolve " + name + ", although systemd-resolved runs")
                    .run(
                            "they need its stub, as 'nameserver 127.0.0.53' in " + file
                                    + ". For the names of hosts alone, run",
                            "onlink set names=true"));
        }
        if (resolvedCachesLoopback()) {
            return Optional.of(Code.DNS
                    .note("systemd-resolved has CacheFromLocalhost=yes, so a member can redirect any name of the mesh")
                    .advise("delete that line from its settings, and restart systemd-resolved"));
        }
        return Optional.empty();
    }

    private static boolean resolvedCachesLoopback() {
        List<String> lines = Programs.run("systemd-analyze", "cat-config", "systemd/resolved.conf")
                .output()
                .lines()
                .filter(line -> line.matches("\\s*CacheFromLocalhost\\s*=.*"))
                .toList();
        return !lines.isEmpty() && lines.get(lines.size() - 1).matches("(?i).*=\\s*(1|y|yes|t|true|on)\\s*");
    }
}
