package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Owner;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Place;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.feature.hostcheck.firewall.FirewallRules.BaseChain;
import io.onlink.feature.hostcheck.firewall.FirewallRules.Name;
import io.onlink.feature.hostcheck.firewall.FirewallRules.Rule;
import io.onlink.feature.hostcheck.firewall.FirewallRules.Table;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.netlink.Datagrams;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkConnection.Answer;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.TableNames;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds rules of the host's firewall that drop the mesh's packets. Covers everything that the kernel stores in nftables,
 * which includes iptables-nft.
 */
public final class Firewall {
    /** The maximum number of single destinations for which a chain is evaluated. */
    private static final int MAX_DESTINATIONS = 16;

    private static final int READ_ATTEMPTS = 3;

    private static final Datagrams.Source KERNEL = () -> NetlinkConnection.connect(Uapi.NETLINK_NETFILTER);

    private static final Firewall NONE = new Firewall(new FirewallRules(), List.of());

    private final FirewallRules rules;
    private final List<String> unjudged;

    Firewall(FirewallRules rules, List<String> unjudged) {
        this.rules = rules;
        this.unjudged = unjudged;
    }

    /** Reads the firewall. It is empty if the kernel has no nftables. */
    public static Firewall read() throws KernelException {
        return read(KERNEL);
    }

    static Firewall read(Datagrams.Source source) throws KernelException {
        return NONE.refreshed(source);
    }

    /** Returns this firewall if it cannot have changed, which costs one request. Otherwise reads it again. */
    public Firewall refreshed() throws KernelException {
        return refreshed(KERNEL);
    }

    Firewall refreshed(Datagrams.Source source) throws KernelException {
        try (NetlinkConnection connection = new NetlinkConnection(source)) {
            for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
                // The generation comes first, so that the next call notices a change between two dumps.
                FirewallRules now = new FirewallRules();
                connection.request().start(NftUapi.NFT_MSG_GETGEN, 0).bytes(0, 0, 0, 0);
                for (NetlinkError error : connection.execute(into(now)).values()) {
                    if (error.errno() == Errno.EINVAL || error.errno() == Errno.EOPNOTSUPP) {
                        return NONE; // The kernel has nfnetlink, but no nf_tables.
                    }
                    throw error.toException("read the firewall");
                }
                if (rules.holdAt(now)) {
                    return this;
                }
                if (read(connection, now)) {
                    return new Firewall(now, now.unjudged());
                }
            }
        } catch (KernelException e) {
            if (e.errno().equals("EPROTONOSUPPORT")) {
                return NONE;
            }
            throw e;
        }
        throw new KernelException("the firewall changed during each of " + READ_ATTEMPTS + " readings", "EINTR");
    }

    /** The rules of Docker, Podman and CNI plugins that forward a port of this host. */
    public List<PublishedPort> publishedPorts() {
        return rules.all()
                .flatMap(rule -> PublishedPort.of(rule).stream())
                .distinct()
                .toList();
    }

    /** Returns whether Docker has its chains in iptables. */
    public boolean hasDocker() {
        return rules.hasChain("filter", "DOCKER-USER") || rules.hasChain("filter", "DOCKER");
    }

    /** One sentence for each part of the firewall that {@link #blocking} skips although it could drop packets. */
    public List<String> unjudged() {
        return unjudged;
    }

    /** Returns false if a dump was interrupted, so that rules may be missing. */
    private static boolean read(NetlinkConnection connection, FirewallRules rules) throws KernelException {
        boolean complete =
                dump(connection, rules, NftUapi.NFT_MSG_GETCHAIN, NftUapi.NFT_MSG_NEWCHAIN, new Table(0, ""), "");
        Set<Table> tables = new LinkedHashSet<>();
        rules.baseChains().forEach(base -> tables.add(base.name().table()));
        for (Table table : tables) {
            complete &= dump(connection, rules, NftUapi.NFT_MSG_GETRULE, NftUapi.NFT_MSG_NEWRULE, table, "");
            complete &= dump(connection, rules, NftUapi.NFT_MSG_GETSET, NftUapi.NFT_MSG_NEWSET, table, "");
            for (Name set : rules.sets(table)) {
                complete &= dump(
                        connection, rules, NftUapi.NFT_MSG_GETSETELEM, NftUapi.NFT_MSG_NEWSETELEM, table, set.name());
            }
        }
        return complete;
    }

    private static boolean dump(
            NetlinkConnection connection, FirewallRules rules, int request, int answer, Table table, String set)
            throws KernelException {
        MessageWriter message =
                connection.request().start(request, Uapi.NLM_F_DUMP).bytes(table.family(), 0, 0, 0);
        if (!table.name().isEmpty()) {
            message.text(NftUapi.NFTA_TABLE, table.name());
        }
        if (!set.isEmpty()) {
            message.text(NftUapi.NFTA_SET_ELEM_LIST_SET, set);
        }
        Name name = new Name(table, set);
        Answer<?> result = connection.dumpUntil(answer, into(rules), () -> !set.isEmpty() && rules.set(name) == null);
        // ENOENT: the table or set was deleted meanwhile, in a new generation.
        result.orThrow("read the firewall", Errno.ENOENT);
        return !result.interrupted();
    }

    private static NetlinkConnection.Decoder<Object> into(FirewallRules rules) {
        return message -> {
            rules.add(message);
            return null;
        };
    }

    /** The rules that drop the mesh's packets. */
    public List<BlockingRule> blocking(MeshTraffic traffic) throws KernelException {
        // The table of the setting masquerade keeps the sources of the mesh's packets, whatever later rules say.
        boolean keepsSources = rules.baseChains().stream()
                .anyMatch(base -> base.name().table().name().equals(TableNames.NAT));
        List<MeshPacket> packets = traffic.packets().stream()
                .filter(packet -> !keepsSources || packet.way() != Way.SUBNET_SOURCE)
                .distinct()
                .toList();
        return dropping(packets);
    }

    /** Returns the rules that close these ports in either direction. */
    public List<BlockingRule> closing(MeshTraffic traffic, List<MeshTraffic.Port> ports) throws KernelException {
        return dropping(ports.stream()
                .flatMap(port -> traffic.peers().stream().flatMap(peer -> traffic.packets(port, peer).stream()))
                .toList());
    }

    private List<BlockingRule> dropping(List<MeshPacket> packets) throws KernelException {
        Set<BlockingRule> blocking = new LinkedHashSet<>();
        try {
            for (BaseChain base : rules.baseChains()) {
                for (MeshPacket packet : packets) {
                    if (packet.way().passes(base) && base.name().table().filters(packet.family())) {
                        find(base, packet).ifPresent(blocking::add);
                    }
                }
            }
        } catch (NetlinkException e) {
            throw new KernelException("cannot decode the firewall: " + e.getMessage(), "");
        }
        return List.copyOf(blocking);
    }

    private Optional<BlockingRule> find(BaseChain base, MeshPacket packet) throws NetlinkException {
        FirewallWalk walk = new FirewallWalk(rules, base, packet);
        Optional<Rule> drop = walk.drop();
        if (drop.isPresent()) {
            boolean passesReplies = new FirewallWalk(rules, base, packet.with(MeshPacket.State.ESTABLISHED))
                    .drop()
                    .isEmpty();
            // Packets that arrive although the rules drop them were not understood here.
            return packet.heard() && !passesReplies
                    ? Optional.empty()
                    : Optional.of(rule(base, drop.get(), walk.place(), packet, Optional.empty(), passesReplies));
        }
        // Without a peer, the destination stands for any address, so a rule for a single one says nothing.
        int most = packet.destination().length() == 0 ? 0 : MAX_DESTINATIONS;
        for (Ip address : walk.destinations().stream().limit(most).toList()) {
            FirewallWalk single = new FirewallWalk(
                    rules, base, packet.to(Prefix.of(address, address.family().bits())));
            Optional<Rule> found = single.drop();
            if (found.isPresent()) {
                return Optional.of(rule(base, found.get(), single.place(), packet, Optional.of(address), false));
            }
        }
        boolean anyPort =
                base.hook() == NftUapi.NF_INET_FORWARD && packet.ports().destination() == 0;
        return anyPort ? find(base, packet.toOrdinaryPort()) : Optional.empty();
    }

    private BlockingRule rule(
            BaseChain base, Rule rule, Place place, MeshPacket packet, Optional<Ip> destination, boolean passesReplies)
            throws NetlinkException {
        boolean gossip = packet.way() == Way.GOSSIP_IN || packet.way() == Way.GOSSIP_OUT;
        return new BlockingRule(
                owner(base, rule),
                base.name().table() + " " + base.name().name(),
                rule.chain.table() + " " + rule.chain.name(),
                rule.handle,
                place,
                packet.way(),
                packet.peerLink().name(),
                new Outer(
                        gossip ? MeshPacket.UDP : packet.protocol(),
                        packet.ports().own()),
                packet.ports().answer(),
                packet.own(),
                destination,
                passesReplies,
                dependsOnSource(base, rule, packet));
    }

    /** firewalld chooses a zone by the source before it looks at the link. */
    private boolean dependsOnSource(BaseChain base, Rule rule, MeshPacket packet) throws NetlinkException {
        return owner(base, rule) == Owner.FIREWALLD
                && new FirewallWalk(rules, base, packet.fromStranger())
                        .drop()
                        .filter(other -> other.chain.equals(rule.chain))
                        .isEmpty();
    }

    /** ufw and Docker share their tables with the user. Each answers for its own chains, and for the policy. */
    private Owner owner(BaseChain base, Rule rule) throws NetlinkException {
        Table table = base.name().table();
        Predicate<String> isOf = prefix -> rule.handle == 0
                ? rules.hasChain(table, prefix)
                : rule.chain.name().startsWith(prefix);
        // firewalld has a second table in its panic mode, and during a reload.
        if (table.name().equals("firewalld") || table.name().equals("firewalld_policy_drop")) {
            return Owner.FIREWALLD;
        }
        if (isOf.test("ufw-") || isOf.test("ufw6-")) {
            return Owner.UFW;
        }
        if (table.name().equals("docker-bridges")) {
            return Owner.DOCKER_NFTABLES;
        }
        // A new rule comes first in this chain, so it would override the user's own restrictions there.
        Name user = new Name(table, "DOCKER-USER");
        if (base.translates()
                ? rules.hasChain(table, "DOCKER")
                : isOf.test("DOCKER") && rules.hasChain(table, user.name()) && !rules.mayDrop(user)) {
            return Owner.DOCKER;
        }
        boolean hasIptablesName =
                Set.of("filter", "nat", "raw", "mangle", "security").contains(table.name())
                        && table.family() != NftUapi.NFPROTO_INET
                        && Set.of("PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING")
                                .contains(base.name().name());
        return hasIptablesName && !rules.isWrittenByNft(table) ? Owner.IPTABLES : Owner.NFTABLES;
    }
}
