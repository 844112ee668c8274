package io.onlink.feature.hostcheck.command;

import io.onlink.base.error.ExitException;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Undo;
import io.onlink.core.status.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes Onlink's rules for firewalld 0.9 or newer: a service in the zone of the underlay, a zone for the mesh's links,
 * and a policy that forwards their packets (firewalld.service(5), firewalld.zone(5), firewalld.policy(5)).
 *
 * @param zone the zone of the link that has the node IP
 */
record Firewalld(String zone) implements HostFirewall {
    private static final Path HOME = Path.of("/etc/firewalld");
    /** This shell command reloads firewalld, and then restores Podman's run-time rules, which a reload drops. */
    private static final String RELOAD =
            "firewall-cmd -q --reload && { podman network reload --all >/dev/null 2>&1 || true; }";

    static Optional<HostFirewall> active(String underlay) {
        if (!Programs.run("firewall-cmd", "--state").succeeded()) {
            return Optional.empty();
        }
        Programs.Result zone = Programs.run("firewall-cmd", "--get-zone-of-interface=" + underlay);
        zone = zone.succeeded() ? zone : Programs.run("firewall-cmd", "--get-default-zone");
        return zone.succeeded() ? Optional.of(new Firewalld(zone.output())) : Optional.empty();
    }

    @Override
    public String name() {
        return "firewalld";
    }

    /** The command adds a policy, which covers all zones and stays when {@link #open} rewrites Onlink's zone. */
    @Override
    public String onlyFromOneAddress(int port) {
        String policy = "; firewall-cmd --permanent --policy=onlink-metrics";
        return "firewall-cmd --permanent --new-policy=onlink-metrics" + policy + " --add-ingress-zone=ANY" + policy
                + " --add-egress-zone=HOST" + policy
                + " --add-rich-rule='rule family=ipv4 source not address=ADDRESS port port=" + port
                + " protocol=tcp reject'; firewall-cmd --reload";
    }

    /** Returns the link names for Onlink's zone. It skips links of other zones, or firewalld would not start. */
    private static Stream<String> links(Openings needed) {
        return needed.forwarded().stream()
                .filter(link -> !hasOtherZone(link))
                .map(link -> needed.tunnels().contains(link) ? link : bridge(link));
    }

    private static boolean hasOtherZone(String link) {
        Programs.Result zone = Programs.run("firewall-cmd", "--permanent", "--get-zone-of-interface=" + link);
        return zone.succeeded() && !zone.output().equals("onlink");
    }

    /**
     * Returns the pattern {@code name+} for the bridge, unless it would match other links too. Docker adds the bridge
     * to a zone of its own, and fails if another zone lists exactly that name.
     */
    private static String bridge(String name) {
        boolean matchesMore = Stream.ofNullable(
                        Path.of("/sys/class/net").toFile().list())
                .flatMap(Stream::of)
                .anyMatch(link -> link.startsWith(name) && !link.equals(name));
        return matchesMore ? name : name + "+";
    }

    private Map<Path, String> files(Openings needed) {
        Stream<String> ports = needed.ports().stream().map(Firewalld::port);
        Stream<String> protocols = needed.protocols().stream().map(number -> "<protocol value=\"" + number + "\"/>");
        Stream<String> links = links(needed).map(link -> "<interface name=\"" + link + "\"/>");

        return Map.of(
                HOME.resolve("services/onlink.xml"),
                xml("service", "", Stream.concat(ports, protocols)),
                HOME.resolve("zones/onlink.xml"),
                xml("zone", "", Stream.concat(links, inside(needed))),
                HOME.resolve("policies/onlink-forward.xml"),
                xml(
                        "policy",
                        " target=\"ACCEPT\"",
                        Stream.of("<ingress-zone name=\"onlink\"/>", "<egress-zone name=\"ANY\"/>")));
    }

    /** Returns the XML for the ports that the mesh may reach. SSH is open only if the underlay's zone has it. */
    private Stream<String> inside(Openings needed) {
        List<String> lines = new ArrayList<>();
        needed.inside().forEach(number -> lines.add(port(number + "/udp")));
        needed.services().forEach(number -> lines.add(port(number + "/tcp")));
        if (needed.dns()) {
            Collections.addAll(lines, port("53/udp"), port("53/tcp"));
        }
        if (needed.dhcp()) {
            lines.add(port("67/udp"));
        }
        if (admitsSsh(needed)) {
            lines.add("<service name=\"ssh\"/>");
        }
        return lines.stream();
    }

    private boolean admitsSsh(Openings needed) {
        return needed.login()
                && Programs.run("firewall-cmd", "--permanent", "--zone=" + zone, "--query-service=ssh")
                        .succeeded();
    }

    @Override
    public String describe(Openings needed) {
        return needed + (admitsSsh(needed) ? ", and SSH from the mesh and its workloads" : "");
    }

    private static String port(String port) {
        return "<port port=\"" + port.replace("/", "\" protocol=\"") + "\"/>";
    }

    private static String xml(String element, String attributes, Stream<String> lines) {
        return lines.map(line -> "  " + line + "\n")
                .collect(Collectors.joining(
                        "",
                        "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<" + element + attributes + ">\n",
                        "</" + element + ">\n"));
    }

    @Override
    public boolean isOpen(Openings needed) throws ExitException {
        for (Map.Entry<Path, String> file : files(needed).entrySet()) {
            if (!HostFiles.has(file.getKey(), file.getValue())) {
                return false;
            }
        }
        return wasOpened();
    }

    @Override
    public boolean wasOpened() {
        return Programs.run("firewall-cmd", "--zone=" + zone, "--query-service=onlink")
                .succeeded();
    }

    @Override
    public void open(Openings needed) throws ExitException {
        Map<Path, String> files = files(needed);
        boolean first = !wasOpened();
        // A zone that names a missing service would keep firewalld from starting.
        Undo.note(
                "firewalld",
                "sed -i '/<service name=\"onlink\"/d' " + HOME + "/zones/*.xml\nrm -f "
                        + files.keySet().stream().sorted().map(Path::toString).collect(Collectors.joining(" "))
                        + "\n! firewall-cmd --state >/dev/null 2>&1 || { " + RELOAD + "; }");
        for (Map.Entry<Path, String> file : files.entrySet()) {
            HostFiles.update(file.getKey(), file.getValue());
        }
        Programs.Result result = Programs.shell("firewall-cmd -q --reload && firewall-cmd -q --permanent --zone="
                + Problem.word(zone) + " --add-service=onlink && " + RELOAD);
        if (first && !result.succeeded()) {
            Undo.run("firewalld");
        }
        result.orThrow("open firewalld");
    }
}
