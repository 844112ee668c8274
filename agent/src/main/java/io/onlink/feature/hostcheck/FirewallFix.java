package io.onlink.feature.hostcheck;

import io.onlink.base.inet.Family;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.firewall.BlockingRule;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Owner;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Place;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.linux.model.Device;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the shell commands that let the packets of one {@link BlockingRule} pass. The scenarios {@code fixes} and
 * {@code firewalls} run them, and send packets afterwards. A new kind of command needs a case there.
 */
record FirewallFix(BlockingRule rule, HostFacts facts) {
    private static final String OPEN = "onlink doctor --open-firewall";
    private static final int TCP = 6;
    private static final int DNS = 53;

    /** The conditions of a rule, in the words of both programs. */
    private record Packets(String nft, String iptables) {
        Packets and(Packets other) {
            return new Packets(nft + " " + other.nft, iptables + " " + other.iptables);
        }
    }

    /** Returns no command if a person has to decide, or if another command must run first. */
    List<String> commands() {
        return waits() ? List.of() : proven();
    }

    /** iptables knows a rule only by its number, which a command for an earlier rule of the chain changes. */
    boolean waits() {
        return rule.owner() == Owner.IPTABLES
                && !isLocal()
                && !proven().isEmpty()
                && facts.firewall().stream()
                        .filter(other -> other.base().equals(rule.base()))
                        .filter(other -> other.place().number() > 0
                                && other.place().number() < rule.place().number())
                        .anyMatch(
                                other -> !new FirewallFix(other, facts).proven().isEmpty());
    }

    private boolean isLocal() {
        return rule.place().hook() == NftUapi.NF_INET_LOCAL_IN || rule.place().hook() == NftUapi.NF_INET_LOCAL_OUT;
    }

    /** A rule for a single address is probably intended. */
    private List<String> proven() {
        if (rule.destination().isPresent() || isOnUnderlay()) {
            return List.of();
        }
        return switch (rule.owner()) {
            case UFW, FIREWALLD -> ofManager();
            case DOCKER_NFTABLES -> List.of();
            case DOCKER -> rule.way() == Way.SUBNET_SOURCE ? List.of() : rules();
            case IPTABLES, NFTABLES -> rules();
        };
    }

    /** With direct routes, a rule for the link of these packets would admit every machine of the underlay. */
    boolean isOnUnderlay() {
        return (rule.way().isForwarded() || isDns())
                && !isMeshLink()
                && !rule.link().isEmpty()
                && !rule.link().equals(facts.bridge());
    }

    private boolean isMeshLink() {
        return rule.link().equals(facts.tunnel()) || rule.link().startsWith(Device.PREFIX);
    }

    private boolean isDns() {
        return rule.way() == Way.TO_RESOLVER || rule.way() == Way.FROM_RESOLVER;
    }

    /** Onlink's openings overcome the defaults of these programs, but the user's own rules come first. */
    private List<String> ofManager() {
        boolean ufw = rule.owner() == Owner.UFW;
        boolean ownRule = ufw
                ? rule.chain().matches(".* ufw6?-(user|before)-.*")
                : !rule.chain().matches(".* filter_(IN|FWD|FORWARD)(?!.*_(policy_.*|pre|deny|post)$).*");
        // firewalld is opened in the zone of the link that has the node IP.
        boolean otherZone = !ufw
                && !rule.way().isForwarded()
                && !isMeshLink()
                && !List.of(facts.underlay(), facts.bridge()).contains(rule.link());
        if (ownRule || otherZone || rule.inZoneOfSource()) {
            return List.of();
        } else if (!isFromUsersBridge()) {
            return List.of(OPEN);
        }
        String allow = "ufw route allow in on " + Problem.word(facts.workloads()) + " out on $link";
        return ufw ? List.of(forMeshLinks(allow)) : List.of();
    }

    /** Onlink's openings cover only its own bridge. */
    boolean isFromUsersBridge() {
        return rule.way() == Way.FROM_SUBNET
                && !facts.workloads().isEmpty()
                && !facts.workloads().equals(facts.bridge());
    }

    private List<String> rules() {
        return switch (rule.way()) {
            case GOSSIP_IN, GOSSIP_OUT ->
                accept(rule.answers() ? List.of(port("tcp")) : List.of(port("tcp"), port("udp")));
            case FROM_PEER, TO_PEER -> {
                int number = rule.outer().protocol();
                yield accept(List.of(
                        rule.outer().port() == 0 ? new Packets("ip protocol " + number, "-p " + number) : port("udp")));
            }
            case TO_PORT, FROM_PORT -> {
                List<Packets> port = List.of(port(rule.outer().protocol() == TCP ? "tcp" : "udp"));
                yield isMeshLink() ? onItsLink(port) : accept(port);
            }
            // Without a state, a rule for the answers of name servers would open each UDP port.
            case TO_RESOLVER, FROM_RESOLVER ->
                rule.answers() && rule.way().arrives()
                        ? List.of()
                        : onItsLink(
                                rule.outer().port() == DNS ? List.of(port("udp"), port("tcp")) : List.of(port("udp")));
            case TO_SUBNET, FROM_SUBNET, SUBNET_SOURCE -> forwarded();
        };
    }

    /** An answer is known by its source port. Anybody can choose that, so the rule admits no new TCP connection. */
    private Packets port(String protocol) {
        String port = (rule.answers() ? "sport " : "dport ") + rule.outer().port();
        Packets packets = new Packets(protocol + " " + port, "-p " + protocol + " --" + port);
        return rule.answers() && protocol.equals("tcp")
                ? packets.and(new Packets("'tcp flags & (syn | ack) != syn'", "! --syn"))
                : packets;
    }

    private List<String> onItsLink(List<Packets> ports) {
        Packets link = link(rule.way().arrives(), isMeshLink() ? "$link" : Problem.word(rule.link()));
        List<String> commands = accept(ports.stream().map(link::and).toList());
        return isMeshLink() ? List.of(forMeshLinks(String.join("; ", commands))) : commands;
    }

    /** A packet has no output link before routing, and iptables knows no input link after it. */
    private List<String> forwarded() {
        int hook = rule.place().hook();
        boolean arrives = rule.way().arrives();
        // An exception before a jump would also skip the other restrictions in that chain.
        boolean behindJump =
                !rule.chain().equals(rule.base()) && rule.way() != Way.SUBNET_SOURCE && !isInDockersChain();
        if (behindJump || (hook == NftUapi.NF_INET_POST_ROUTING && arrives)) {
            return List.of();
        } else if (hook == NftUapi.NF_INET_PRE_ROUTING && !arrives) {
            String source = (rule.own().family() == Family.IPV4 ? "ip" : "ip6") + " saddr " + rule.own();
            return facts.workloads().isEmpty()
                    ? List.of()
                    : accept(List.of(
                            link(true, Problem.word(facts.workloads())).and(new Packets(source, "-s " + rule.own()))));
        }
        List<Packets> mesh = dropsRest() || isInDockersChain()
                ? List.of(link(true, "$link"), link(false, "$link"))
                : List.of(link(arrives, "$link"));
        List<String> commands = new ArrayList<>(List.of(forMeshLinks(String.join("; ", accept(mesh)))));
        if (opensBridge()) {
            Packets to = link(false, Problem.word(facts.bridge()));
            commands.addAll(accept(List.of(
                    link(true, Problem.word(facts.bridge())),
                    to.and(new Packets("ct state related,established", "-m conntrack --ctstate RELATED,ESTABLISHED")),
                    to.and(new Packets("ct status dnat", "-m conntrack --ctstate DNAT")))));
        }
        return commands;
    }

    private boolean dropsRest() {
        return rule.place().hook() == NftUapi.NF_INET_FORWARD && rule.place().dropsRest();
    }

    /** The workloads on Onlink's bridge also need the outside, each other and their published ports. */
    boolean opensBridge() {
        return dropsRest()
                && !facts.bridge().isEmpty()
                && (rule.owner() == Owner.IPTABLES || rule.owner() == Owner.NFTABLES);
    }

    private static Packets link(boolean input, String name) {
        String side = input ? "i" : "o";
        return new Packets(side + "ifname " + name.replace("$link", "\"$link\""), "-" + side + " " + name);
    }

    /** The links of carriers come and go with the peers, so a wildcard has to match them. */
    private String forMeshLinks(String commands) {
        return "for link in " + Problem.word(facts.tunnel()) + (rule.owner() == Owner.NFTABLES ? " 'ol-*'" : " ol-+")
                + "; do " + commands + "; done";
    }

    /** Docker puts its own rules first at each start, except before this chain. */
    private boolean isInDockersChain() {
        return rule.owner() == Owner.DOCKER && rule.way().isForwarded();
    }

    /**
     * A rule for this host's own ports can come first. In a chain that forwarded packets pass, new rules come directly
     * before the rule that drops them, so that the user's earlier rules keep their effect. That includes the rules for
     * ports there, which would shift the numbers in the other commands.
     */
    private List<String> accept(List<Packets> all) {
        Place place = rule.place();
        boolean first = isLocal() || place.number() == 1 || isInDockersChain();
        boolean last = !first && place.handle() == 0;
        List<String> base =
                Stream.of(rule.base().split(" ", -1)).map(Problem::word).toList();
        if (rule.owner() == Owner.NFTABLES) {
            String start = "nft " + (last ? "add" : "insert") + " rule " + String.join(" ", base)
                    + (first || last ? "" : " position " + place.handle());
            return all.stream().map(one -> start + " " + one.nft + " accept").toList();
        }
        String start = (base.get(0).equals("ip6") ? "ip6tables" : "iptables")
                + (base.get(1).equals("filter") ? "" : " -t " + base.get(1))
                + (last ? " -A " : " -I ")
                + (isInDockersChain() ? "DOCKER-USER" : base.get(2))
                + (first || last ? "" : " " + place.number());
        return all.stream()
                .map(one -> start + " " + one.iptables + " -j ACCEPT")
                .toList();
    }

    /** Returns one line with the commands for all these rules; it is empty if none has a command. */
    static String line(List<BlockingRule> rules, HostFacts facts) {
        return rules.stream()
                .flatMap(rule -> new FirewallFix(rule, facts).commands().stream())
                .distinct()
                .collect(Collectors.joining("; "));
    }
}
