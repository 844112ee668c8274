package io.onlink.feature.hostcheck;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.firewall.BlockingRule;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Owner;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Port;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says how to let the mesh pass a firewall, with the command of the program that owns the rules. */
final class FirewallAdvice {
    private static final String OPEN = "onlink doctor --open-firewall";
    private static final String DOCKER_NETWORK = "; 'onlink network docker --apply' does that";

    private final BlockingRule rule;
    private final HostFacts facts;
    private final String link;

    private FirewallAdvice(BlockingRule rule, HostFacts facts) {
        this.rule = rule;
        this.facts = facts;
        this.link = rule.link().isEmpty() ? facts.tunnel() : rule.link();
    }

    /** One problem for each base chain and fix. An error has priority over a note. */
    static Collection<Problem> problems(HostFacts facts) {
        Map<String, Problem> problems = new LinkedHashMap<>();
        for (BlockingRule rule : Stream.concat(facts.firewall().stream(), facts.avoided().stream())
                .toList()) {
            Problem problem = new FirewallAdvice(rule, facts).problem();
            String fix = problem.command().isEmpty() ? problem.advice() : problem.command();
            problems.merge(rule.base() + " " + fix, problem, (first, next) -> first.isNote() ? next : first);
        }
        return problems.values();
    }

    /** Returns a note for each base chain. It is no error, because traffic may need none of these ports. */
    static List<Problem> closedPorts(List<BlockingRule> rules, List<Port> ports, HostFacts facts) {
        Map<String, List<BlockingRule>> byChain = rules.stream()
                .collect(Collectors.groupingBy(BlockingRule::base, LinkedHashMap::new, Collectors.toList()));
        List<Problem> notes = new ArrayList<>();
        byChain.forEach((chain, closed) -> {
            List<String> names = new ArrayList<>();
            Set<String> commands = new LinkedHashSet<>();
            for (Port port : ports) {
                for (BlockingRule rule : closed) {
                    if (rule.outer().port() == port.number()) {
                        names.add(port.number()
                                + (port.tcp()
                                        ? "/tcp for the metrics"
                                        : port.inside() ? "/udp inside the mesh" : "/udp for a fallback"));
                        commands.add(new FirewallAdvice(rule, facts).open(port));
                        break;
                    }
                }
            }
            notes.add(Code.FIREWALL_PORT
                    .note("the firewall chain " + chain + " closes ports that the settings use: "
                            + String.join(", ", names))
                    .run("to open them to all sources", String.join("; ", commands)));
        });
        return notes;
    }

    private String open(Port port) {
        String protocol = port.tcp() ? "tcp" : "udp";
        if (rule.owner() == Owner.UFW || rule.owner() == Owner.FIREWALLD) {
            return OPEN;
        } else if (!port.inside()) {
            return port(protocol);
        } else if (rule.owner() == Owner.NFTABLES || rule.owner() == Owner.DOCKER_NFTABLES) {
            return "for link in " + facts.tunnel() + " 'ol-*'; do "
                    + nft("iifname \"$link\" " + protocol + " dport " + port.number()) + "; done";
        }
        return "for link in " + facts.tunnel() + " ol-+; do "
                + iptables("-i $link -p " + protocol + " --dport " + port.number()) + "; done";
    }

    private Problem problem() {
        boolean gossip = rule.way() == Way.GOSSIP_IN || rule.way() == Way.GOSSIP_OUT;
        Code code =
                gossip ? Code.FIREWALL_GOSSIP : rule.way().isForwarded() ? Code.FIREWALL_FORWARD : Code.FIREWALL_INPUT;
        String where = rule.handle() == 0
                ? "the policy of the firewall chain " + rule.chain()
                : "a rule of the firewall chain " + rule.chain() + " ('nft -a list chain " + rule.chain() + "', handle "
                        + rule.handle() + ")";
        int port = rule.outer().port();
        if (rule.way() == Way.SUBNET_SOURCE) {
            return fix(
                    code.note("peers do not see the addresses of this node's workloads: " + where + " replaces them"),
                    "to keep them");
        }
        if (rule.way() == Way.GOSSIP_IN && rule.passesReplies()) {
            return fix(
                    code.note("new hosts cannot join through this one: port " + port
                            + " is open only for hosts that this one contacts"),
                    "to open it");
        }
        // Replies come to the port that a request came from, which is never the one for IPIP in UDP.
        if (rule.way() == Way.FROM_PEER && rule.passesReplies() && !rule.outer().equals(Outer.FOU)) {
            return fix(
                    code.note(where + " accepts " + rule.outer() + " from a peer only while this host sends to it"),
                    "to accept it always");
        }
        String drops = where + " drops "
                + switch (rule.way()) {
                    case GOSSIP_IN -> "gossip (port " + port + ") from other hosts";
                    case GOSSIP_OUT -> "gossip (port " + port + ") to other hosts";
                    case FROM_PEER -> rule.outer() + " from peers";
                    case TO_PEER -> rule.outer() + " to peers";
                    case TO_PORT -> "port " + port;
                    case TO_RESOLVER -> (port == 53 ? "DNS" : "DHCP") + " (port " + port + ") from " + link;
                    case TO_SUBNET ->
                        "packets from " + link + " to "
                                + rule.destination().map(Object::toString).orElse("this node's subnet");
                    case FROM_SUBNET, SUBNET_SOURCE -> "packets from this node's subnet to " + link;
                };
        if (rule.way() == Way.TO_RESOLVER) {
            return Code.FIREWALL_DNS.error(drops).run("to allow this", queries());
        }
        boolean unused = !facts.firewall().contains(rule)
                || ((rule.way() == Way.FROM_PEER || rule.way() == Way.TO_PEER)
                        && !facts.inUse().contains(rule.outer()));
        return fix(unused ? code.note(drops + ", so they take another carrier") : code.error(drops), "to allow this");
    }

    private Problem fix(Problem problem, String purpose) {
        if (rule.way().isForwarded() && !link.equals(facts.tunnel()) && !link.startsWith(Device.PREFIX)) {
            return direct(problem, purpose);
        }
        if (rule.owner() == Owner.DOCKER_NFTABLES) {
            return problem.run(
                    "let Docker accept the mesh, because it rewrites that table", "onlink network docker --apply");
        }
        if (rule.way() == Way.TO_SUBNET && rule.base().endsWith(" raw PREROUTING")) {
            return problem.advise(
                    "if Docker wrote the rule, set \"allow-direct-routing\": true in its daemon.json, or create the"
                            + " network with -o com.docker.network.bridge.trusted_host_interfaces=" + link
                            + DOCKER_NETWORK);
        }
        if (rule.way() == Way.SUBNET_SOURCE && rule.owner() == Owner.DOCKER) {
            return problem.advise("if Docker wrote the rule, create the network with"
                    + " -o com.docker.network.bridge.enable_ip_masquerade=false" + DOCKER_NETWORK);
        }
        String lasting = rule.owner() == Owner.UFW || rule.owner() == Owner.FIREWALLD
                ? "run 'onlink doctor --open-firewall' for all that the mesh needs, or "
                : rule.isForwardPolicy() ? "run 'onlink set forward-rules=true', or until the next boot, " : "";
        return problem.run(
                lasting + purpose,
                switch (rule.way()) {
                    case GOSSIP_IN, GOSSIP_OUT, TO_PORT -> port("tcp", "udp");
                    case FROM_PEER, TO_PEER -> rule.outer().port() == 0 ? protocol() : port("udp");
                    case TO_SUBNET, FROM_SUBNET -> links("in", "out") + bridge();
                    case SUBNET_SOURCE -> links("out");
                    case TO_RESOLVER -> queries();
                });
    }

    /** A rule for the whole link would admit every host of the underlay. So would one for an overlay that contains its addresses. */
    private Problem direct(Problem problem, String purpose) {
        Problem inWords = problem.advise(
                "accept packets between the mesh's subnets on " + link + ", or run 'onlink set direct=off'");
        List<Prefix> overlay = Family.IPV4.among(facts.overlay());
        if (overlay.size() != 1 || overlay.get(0).contains(facts.nodeIp()) || rule.way() == Way.SUBNET_SOURCE) {
            return inWords;
        }
        Prefix mesh = overlay.get(0);
        return switch (rule.owner()) {
            case FIREWALLD, DOCKER_NFTABLES -> inWords;
            case UFW -> problem.run(purpose, "ufw route prepend allow from " + mesh + " to " + mesh);
            case DOCKER, IPTABLES -> problem.run(purpose, iptables("-s " + mesh + " -d " + mesh));
            case NFTABLES -> problem.run(purpose, nft("ip saddr " + mesh + " ip daddr " + mesh));
        };
    }

    /** ufw prepends, because a rule that denies some sources cannot be judged for hosts that are not known yet. */
    private String port(String... protocols) {
        int port = rule.outer().port();
        boolean out = rule.way() == Way.GOSSIP_OUT || rule.way() == Way.TO_PEER;
        return switch (rule.owner()) {
            case FIREWALLD -> firewalld(each(" ", protocols, protocol -> "--add-port=" + port + "/" + protocol));
            case UFW ->
                "ufw prepend allow" + (out ? " out " : " ") + port + (protocols.length == 1 ? "/" + protocols[0] : "");
            case DOCKER, IPTABLES -> each("; ", protocols, protocol -> iptables("-p " + protocol + " --dport " + port));
            case NFTABLES, DOCKER_NFTABLES -> each("; ", protocols, protocol -> nft(protocol + " dport " + port));
        };
    }

    /** Only for that link, because the host may run another name server. With direct routes, it is a link of the underlay. */
    private String queries() {
        int port = rule.outer().port();
        String[] protocols = {"udp", "tcp"};
        String name = Problem.word(link);
        boolean own = link.equals(facts.tunnel()) || link.equals(facts.bridge()) || link.startsWith(Device.PREFIX);
        return switch (rule.owner()) {
            case UFW -> own ? OPEN : "ufw prepend allow in on " + name + " to any port " + port;
            case FIREWALLD -> own ? OPEN : port(protocols);
            case DOCKER, IPTABLES ->
                each("; ", protocols, protocol -> iptables("-i " + name + " -p " + protocol + " --dport " + port));
            case NFTABLES, DOCKER_NFTABLES ->
                each("; ", protocols, protocol -> nft("iifname " + name + " " + protocol + " dport " + port));
        };
    }

    private String protocol() {
        int number = rule.outer().protocol();
        return switch (rule.owner()) {
            case FIREWALLD -> firewalld("--add-protocol=" + (number == Outer.IPIP.protocol() ? "ipencap" : number));
            // ufw's commands know only some protocols.
            case UFW ->
                "sed -i '/^# End required lines/a -A ufw-before-" + (rule.way() == Way.TO_PEER ? "output" : "input")
                        + " -p " + number + " -j ACCEPT' /etc/ufw/before.rules; ufw reload";
            case DOCKER, IPTABLES -> iptables("-p " + number);
            case NFTABLES, DOCKER_NFTABLES -> nft("ip protocol " + number);
        };
    }

    /** The links of carriers come and go with the peers, so a wildcard has to match them. */
    private String links(String... directions) {
        String all = facts.tunnel() + " " + (rule.owner() == Owner.NFTABLES ? "'ol-*'" : "ol-+");
        if (rule.owner() == Owner.FIREWALLD) {
            String[] links =
                    (all + (facts.workloads().isEmpty() ? "" : " " + Problem.word(facts.workloads()))).split(" ", 3);
            return firewalld("--zone=trusted " + each(" ", links, name -> "--add-interface=" + name));
        }
        String commands = each("; ", directions, direction -> {
            char side = direction.charAt(0);
            if (rule.owner() == Owner.UFW && rule.way() != Way.SUBNET_SOURCE) {
                return "ufw route prepend allow " + direction + " on $link";
            }
            return rule.owner() == Owner.NFTABLES ? nft(side + "ifname \"$link\"") : iptables("-" + side + " $link");
        });
        return "for link in " + all + "; do " + commands + "; done";
    }

    /** Workloads also need the outside, each other and their published ports. */
    private String bridge() {
        String bridge = facts.bridge();
        return bridge.isEmpty()
                ? ""
                : switch (rule.owner()) {
                    case FIREWALLD -> "";
                    case UFW -> "; ufw route prepend allow in on " + bridge;
                    case DOCKER, IPTABLES ->
                        "; " + iptables("-i " + bridge) + "; "
                                + iptables("-o " + bridge + " -m conntrack --ctstate RELATED,ESTABLISHED,DNAT");
                    case NFTABLES, DOCKER_NFTABLES -> {
                        String to = "oifname " + bridge;
                        yield "; " + nft("iifname " + bridge) + "; " + nft(to + " ct state related,established") + "; "
                                + nft(to + " ct status dnat");
                    }
                };
    }

    private static String firewalld(String options) {
        return "firewall-cmd --permanent " + options + "; firewall-cmd --reload";
    }

    private String nft(String packets) {
        return "nft insert rule " + each(" ", rule.base().split(" ", -1), Problem::word) + " " + packets + " accept";
    }

    /** Inserts into the base chain, whose name is such as {@code ip filter INPUT}, or into Docker's chain for users. */
    private String iptables(String packets) {
        String[] base = rule.base().split(" ", -1);
        String chain =
                rule.owner() == Owner.DOCKER && base[2].equals("FORWARD") ? "DOCKER-USER" : Problem.word(base[2]);
        return (base[0].equals("ip6") ? "ip6tables " : "iptables ")
                + (base[1].equals("filter") ? "" : "-t " + Problem.word(base[1]) + " ") + "-I " + chain + " " + packets
                + " -j ACCEPT";
    }

    private static String each(String separator, String[] words, UnaryOperator<String> text) {
        return Stream.of(words).map(text).collect(Collectors.joining(separator));
    }
}
