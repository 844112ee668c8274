package io.onlink.feature.hostcheck.command;

import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Family;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Undo;
import io.onlink.core.status.Problem;
import io.onlink.feature.workload.Network;
import io.onlink.linux.model.Device;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes Onlink's rules for ufw. The ports are an application profile, so they never merge with a rule of the user.
 * ufw's commands cannot express the other rules, so they are a marked block in after.rules and after6.rules
 * (ufw-framework(8)). The user's rules come before both.
 *
 * @param limitsOutput whether ufw blocks outgoing packets by default
 */
record Ufw(boolean limitsOutput) implements HostFirewall {
    private static final Path PROFILE = Path.of("/etc/ufw/applications.d/onlink");
    private static final String BEGIN = "# BEGIN onlink";
    private static final String END = "# END onlink";
    private static final String DHCP = "port 67";
    private static final String REMOVE_BLOCK = "sed -i --follow-symlinks '/^" + BEGIN + "/,/^" + END + "/d' ";

    /**
     * This shell code accepts established connections until the script ends, as ufw's own first rules do. A reload of
     * ufw would otherwise drop their packets, because it empties the chains while their policy still drops.
     */
    private static final String KEEP_CONNECTIONS = """
            connections() {
              for restore in iptables-restore ip6tables-restore; do
                { echo '*filter'; printf -- "$1 %s -m conntrack --ctstate RELATED,ESTABLISHED -m comment --comment \
            onlink -j ACCEPT\\n" INPUT FORWARD OUTPUT; echo COMMIT; } |
                  $restore --noflush 2>/dev/null || true
              done
            }
            connections -I; trap 'connections -D' EXIT
            """;

    static Optional<HostFirewall> active() {
        String status = Programs.run("ufw", "status", "verbose").output();
        return status.contains("Status: active")
                ? Optional.of(new Ufw(!status.contains("allow (outgoing)")))
                : Optional.empty();
    }

    @Override
    public String name() {
        return "ufw";
    }

    @Override
    public String onlyFromOneAddress(int port) {
        return "ufw prepend deny " + port + "/tcp; ufw prepend allow from ADDRESS to any port " + port + " proto tcp";
    }

    private static Path rules(Family family) {
        return Path.of(family == Family.IPV4 ? "/etc/ufw/after.rules" : "/etc/ufw/after6.rules");
    }

    private static String profile(Openings needed) {
        return "[Onlink]\ntitle=Onlink\ndescription=Gossip and tunnels between the hosts of a mesh\nports="
                + String.join("|", needed.ports()) + "\n";
    }

    /** Returns the marked block for a family's rules file, or "" if none is needed. The underlay is always IPv4. */
    String block(Openings needed, Family family) {
        String chain = family == Family.IPV4 ? "ufw-after-" : "ufw6-after-";
        List<String> rules = new ArrayList<>();
        for (String way : limitsOutput ? List.of("input", "output") : List.of("input")) {
            if (family == Family.IPV4) {
                needed.protocols().forEach(number -> rules.add(way + " -p " + number));
                rules.addAll(nameService(needed, way));
            }
            for (int port : needed.families().contains(family) ? needed.inside() : List.<Integer>of()) {
                // A relay chooses the port to which the ends send, so outgoing packets match by source port.
                String match = way.equals("output") && port == Device.RELAY_PORT ? "--sport " : "--dport ";
                for (String link : needed.tunnels()) {
                    rules.add(way + " -" + way.charAt(0) + " " + link + " -p udp " + match + port);
                }
            }
        }
        if (needed.families().contains(family)) {
            for (String link : needed.forwarded()) {
                rules.add("forward -i " + link);
                rules.add("forward -o " + link + " -m conntrack --ctstate DNAT");
                if (!needed.tunnels().contains(link)) {
                    // Podman's name server listens on the bridge.
                    Stream.of("udp", "tcp")
                            .forEach(protocol -> rules.add("input -i " + link + " -p " + protocol + " --dport 53"));
                }
            }
        }
        return rules.isEmpty()
                ? ""
                : rules.stream()
                        // ufw's own after.rules drop DHCP, so the rule for DHCP is inserted before them.
                        .map(rule -> (rule.endsWith(DHCP) ? "-I " : "-A ") + chain + rule + " -j ACCEPT\n")
                        .collect(Collectors.joining("", BEGIN + "\n*filter\n", "COMMIT\n" + END + "\n"));
    }

    private static List<String> nameService(Openings needed, String way) {
        List<String> rules = new ArrayList<>();
        if (needed.dns() && way.equals("input")) {
            // Containers ask from any of their networks. The table of the name server keeps other machines out.
            Stream.of("udp", "tcp")
                    .forEach(protocol -> rules.add("input -d " + Network.RESOLVER + " -p " + protocol + " --dport 53"));
        }
        for (String link : needed.dns() ? needed.forwarded() : List.<String>of()) {
            String packets = way + " -" + way.charAt(0) + " " + link + " -p ";
            if (needed.tunnels().contains(link)) {
                Collections.addAll(rules, packets + "udp --dport 53", packets + "tcp --dport 53");
            } else if (needed.dhcp()) {
                rules.add(packets + (way.equals("input") ? "udp --d" : "udp --s") + DHCP);
            }
        }
        return rules;
    }

    @Override
    public boolean isOpen(Openings needed) throws ExitException {
        for (Family family : Family.values()) {
            String text = Files.exists(rules(family)) ? HostFiles.readUtf8(rules(family)) : "";
            String block = block(needed, family);
            if (block.isEmpty() ? text.contains(BEGIN) : !text.contains(block)) {
                return false;
            }
        }
        return HostFiles.has(PROFILE, profile(needed)) && wasOpened();
    }

    @Override
    public boolean wasOpened() {
        return Programs.run("ufw", "status").output().contains("Onlink");
    }

    @Override
    public void open(Openings needed) throws ExitException {
        String files = rules(Family.IPV4) + " " + rules(Family.IPV6);
        Undo.note(
                "ufw",
                "if command -v ufw >/dev/null; then\n  ufw delete allow Onlink\n  ufw delete allow out"
                        + " Onlink\nfi\nrm -f "
                        + PROFILE + "\n" + REMOVE_BLOCK + files
                        + " 2>/dev/null\n! command -v ufw >/dev/null || ufw reload");
        HostFiles.update(PROFILE, profile(needed));
        StringBuilder script = new StringBuilder("set -e\n" + REMOVE_BLOCK + files + "\n");
        // sed adds a final newline to the file, if the user's editor has left it out.
        Stream.of(Family.values())
                .forEach(family -> script.append("sed -i --follow-symlinks '$a\\' " + rules(family) + "; printf %s "
                        + Problem.word(block(needed, family)) + " >>" + rules(family) + "\n"));
        // An existing rule for the profile stays, because the user may have limited it to some addresses.
        script.append(KEEP_CONNECTIONS
                + "ufw app update Onlink; ufw status | grep Onlink | grep -qv OUT || ufw allow Onlink; "
                + (limitsOutput ? "ufw allow out Onlink; " : "") + "ufw reload");
        Programs.shell(script.toString()).orThrow("open ufw");
    }
}
