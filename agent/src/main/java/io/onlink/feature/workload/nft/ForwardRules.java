package io.onlink.feature.workload.nft;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftBatch;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.XtConntrack;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The chain {@value #CHAIN} in the filter table of iptables, and the jump to it. A table of our own would not help: a packet must
 * pass the base chains of all tables. The rules stay when the agent ends. Not thread-safe.
 *
 * <p>The jump is appended, so rules that drop packets on purpose come first. A host without a FORWARD chain gets nothing.
 *
 * <p>No match on the connection's state suits both programs that save firewalls. {@code iptables-save} refuses a table with nft's
 * match. nft may write the match of iptables into a file that does not load. So the rules follow the program that manages the table.
 */
public final class ForwardRules implements AutoCloseable {
    public static final String CHAIN = "ONLINK-FORWARD";

    private static final String TABLE = "filter";
    private static final NftRule JUMP = new NftRule("FORWARD", List.of(NftExpression.jump(CHAIN)));

    /** The same bits for nft and iptables. */
    private static final short ESTABLISHED_RELATED = 0x06;

    private final NetlinkConnection connection;
    private final List<String> links;
    private final List<NftMatch> withoutTunnel = new ArrayList<>();
    private boolean onlyForDocker;
    /** The generation of nf_tables at which the rules were last found in place. */
    private OptionalInt intactAt = OptionalInt.empty();

    /**
     * Connects to nf_tables in the calling thread's network namespace. Changes nothing.
     *
     * @param links the links of the mesh and its workloads; a final {@code +} stands for any ending
     */
    public ForwardRules(List<String> links) throws KernelException {
        this(links, List.of(), List.of());
    }

    /**
     * The same for a host with direct routes.
     *
     * @param direct the links on which packets of peers arrive without a tunnel
     * @param overlay the IPv4 prefixes between which those links may forward
     */
    public ForwardRules(List<String> links, List<String> direct, List<Prefix> overlay) throws KernelException {
        for (String link : direct) {
            for (Prefix from : overlay) {
                NftMatch arriving = NftMatch.ANY
                        .named(NftUapi.NFT_META_IIFNAME, link)
                        .within(NftMatch.source(Family.IPV4, 0), from);
                overlay.forEach(to -> withoutTunnel.add(arriving.within(NftMatch.destination(Family.IPV4), to)));
            }
        }
        connection = new NetlinkConnection(() -> NetlinkConnection.connect(Uapi.NETLINK_NETFILTER));
        this.links = List.copyOf(links);
    }

    /**
     * Limits the rules to the IP versions for which Docker has its chains. Docker's policy DROP is a side effect of its
     * start, whereas any other such policy is the user's decision.
     */
    public ForwardRules onlyForDocker(boolean only) {
        onlyForDocker = only;
        return this;
    }

    /** Before version 27, Docker has no chain DOCKER-USER for IPv6. */
    private static boolean hasDocker(NftReader table) throws KernelException {
        return table.hasChain("DOCKER-USER") || table.hasChain("DOCKER");
    }

    private List<NftRule> rules(NftReader table, Family family) throws KernelException {
        List<NftMatch> accepted = new ArrayList<>();
        links.forEach(link -> accepted.add(NftMatch.ANY.named(NftUapi.NFT_META_IIFNAME, link)));
        accepted.addAll(family == Family.IPV4 ? withoutTunnel : List.of());
        boolean iptables = table.hasChainCounters(JUMP.chain()) || table.hasExtensionOutside(CHAIN);
        // A table that needs no match on the state stays readable for both programs.
        for (String link : iptables || table.mayDropAfter(JUMP) ? links : List.<String>of()) {
            NftMatch to = NftMatch.ANY.named(NftUapi.NFT_META_OIFNAME, link);
            // nft would translate one match with all three states to DNAT alone.
            accepted.add(
                    iptables
                            ? to.then(ctstate(ESTABLISHED_RELATED))
                            : to.tracked(NftUapi.NFT_CT_STATE, ESTABLISHED_RELATED));
            accepted.add(
                    iptables
                            ? to.then(ctstate(XtConntrack.STATE_DNAT))
                            : to.tracked(NftUapi.NFT_CT_STATUS, NftUapi.IPS_DST_NAT));
        }
        return accepted.stream()
                .map(packets -> new NftRule(CHAIN, packets.accept().steps()))
                .toList();
    }

    /** {@code -m conntrack --ctstate STATES}. */
    private static NftExpression ctstate(short states) {
        byte[] info = ByteBuffer.allocate(XtConntrack.BYTES)
                .order(ByteOrder.nativeOrder())
                .putShort(XtConntrack.MATCH_FLAGS, XtConntrack.FLAG_STATE)
                .putShort(XtConntrack.STATE_MASK, states)
                .array();
        return new NftExpression(
                "match",
                message -> message.text(NftUapi.NFTA_MATCH_NAME, "conntrack")
                        .be32(NftUapi.NFTA_MATCH_REV, XtConntrack.REVISION)
                        .bytes(NftUapi.NFTA_MATCH_INFO, info));
    }

    /**
     * Writes what is missing or differs. Costs one request if the firewall has not changed since the last call.
     *
     * @param families always the same
     * @return whether anything was written
     */
    public boolean ensure(List<Family> families) throws KernelException {
        OptionalInt generation = OptionalInt.of(reader(Family.IPV4).generation());
        if (generation.equals(intactAt)) {
            return false;
        }
        boolean written = false;
        for (Family family : families) {
            written |= ensure(family);
        }
        intactAt = generation;
        return written;
    }

    private boolean ensure(Family family) throws KernelException {
        NftReader reader = reader(family);
        if (!reader.hasChain(JUMP.chain())) {
            return false;
        } else if (onlyForDocker && !hasDocker(reader)) {
            remove(family);
            return false;
        }
        List<NftRule> rules = rules(reader, family);
        boolean jumps = !reader.handles(JUMP).isEmpty();
        if (jumps && reader.hasRules(CHAIN, rules)) {
            return false;
        }
        transact("write", family, batch -> {
            batch.start(NftUapi.NFT_MSG_NEWCHAIN, Uapi.NLM_F_CREATE).text(NftUapi.NFTA_CHAIN_NAME, CHAIN);
            batch.start(NftUapi.NFT_MSG_DELRULE, 0).text(NftUapi.NFTA_RULE_CHAIN, CHAIN);
            rules.forEach(batch::rule);
            if (!jumps) {
                batch.rule(JUMP);
            }
        });
        return true;
    }

    /** Removes the chain and the jumps to it, and nothing else. Returns whether there was one. */
    public static boolean remove() throws KernelException {
        try (ForwardRules forward = new ForwardRules(List.of())) {
            boolean ipv4 = forward.remove(Family.IPV4);
            return forward.remove(Family.IPV6) || ipv4;
        } catch (KernelException e) {
            if (NftReader.isUnavailable(e)) {
                return false;
            }
            throw e;
        }
    }

    private boolean remove(Family family) throws KernelException {
        NftReader reader = reader(family);
        if (!reader.hasChain(CHAIN)) {
            return false;
        }
        List<byte[]> jumps = reader.handles(JUMP);
        transact("remove", family, batch -> {
            jumps.forEach(handle -> batch.start(NftUapi.NFT_MSG_DELRULE, 0)
                    .text(NftUapi.NFTA_RULE_CHAIN, JUMP.chain())
                    .bytes(NftUapi.NFTA_RULE_HANDLE, handle));
            batch.start(NftUapi.NFT_MSG_DELRULE, 0).text(NftUapi.NFTA_RULE_CHAIN, CHAIN);
            batch.start(NftUapi.NFT_MSG_DELCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, CHAIN);
        });
        return true;
    }

    private NftReader reader(Family family) {
        return new NftReader(connection, NftMatch.protocol(family), TABLE, true);
    }

    private void transact(String verb, Family family, Consumer<NftBatch> change) throws KernelException {
        Optional<NftBatch.Refusal> refusal =
                NftBatch.transact(connection, NftBatch.FIXED_BYTES, NftMatch.protocol(family), TABLE, change);
        if (refusal.isPresent()) {
            throw refusal.get().error().toException(verb + " the chain " + CHAIN + " of iptables");
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
