package io.onlink.linux.nft;

import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.Uapi;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Writes one nf_tables transaction. The kernel applies all of it or nothing. */
public final class NftBatch {
    /** Elements per message. An attribute, such as the list of elements, can have at most 64 KiB. */
    private static final int ELEMENTS_PER_MESSAGE = 500;

    /** Bytes for the parts of a table that do not grow with the mesh. */
    public static final int FIXED_BYTES = 16 * 1024;

    /** Bytes for a chain, a set element, or a rule without its expressions. */
    private static final int OBJECT_BYTES = 80;

    /** Bytes around the key of an element, with its share of the message. */
    private static final int KEY_HEADER_BYTES = 16;

    /** Bytes for an element that has only a key, of at most 16 bytes. */
    private static final int PLAIN_BYTES = KEY_HEADER_BYTES + 16;

    /** Bytes for a set without its elements. */
    private static final int SET_BYTES = 400;

    /** Bytes for an expression, on average over any rule. */
    private static final int EXPRESSION_BYTES = 56;

    private final MessageWriter writer;
    private final int family;
    private final String table;

    /** ID of the last set that was written, unique in the transaction. */
    private int setId;

    /** Starts a transaction for one table. {@code family} is its {@code NFPROTO_*}. */
    public NftBatch(MessageWriter writer, int family, String table) {
        this.family = family;
        this.writer = writer;
        this.table = table;
        header(NftUapi.NFNL_MSG_BATCH_BEGIN, 0, 0, NftUapi.NFNL_SUBSYS_NFTABLES);
    }

    /** Why the kernel rejected a transaction, and the type of the first message that it rejected. */
    public record Refusal(int type, NetlinkError error) {}

    /** Writes and sends a transaction of at most {@code bytes} bytes. Returns empty if the kernel applied it. */
    public static Optional<Refusal> transact(
            NetlinkConnection connection, long bytes, int family, String table, Consumer<NftBatch> content)
            throws KernelException {
        MessageWriter writer = connection.request((int) bytes);
        NftBatch batch = new NftBatch(writer, family, table);
        content.accept(batch);
        try {
            return connection.execute(batch.end(), message -> null).entrySet().stream()
                    .findFirst()
                    .map(error -> new Refusal(writer.type(error.getKey()), error.getValue()));
        } catch (KernelException e) {
            throw !e.errno().equals("EMSGSIZE")
                    ? e
                    : new KernelException(
                            "the rules of the table " + table
                                    + " exceed the send buffer that a user namespace may have;"
                                    + " outside it, raise net.core.wmem_max to "
                                    + 2 * bytes,
                            e.errno());
        }
    }

    /** Upper limit for the length of a table's content, in bytes. */
    public static long estimateBytes(NftTable content) {
        long sets = content.sets().entrySet().stream()
                .mapToLong(set -> SET_BYTES
                        + (long) set.getValue().size()
                                * (set.getKey().kind() == NftSet.Kind.PLAIN ? PLAIN_BYTES : OBJECT_BYTES))
                .sum();
        return sets + (long) content.chains().size() * OBJECT_BYTES + estimateBytes(content.rules());
    }

    /** Upper limit for the length of a transaction with these rules, in bytes. */
    static long estimateBytes(List<NftRule> rules) {
        return FIXED_BYTES
                + rules.stream()
                        .mapToLong(rule -> OBJECT_BYTES + (long) rule.steps().size() * EXPRESSION_BYTES)
                        .sum();
    }

    /** Upper limit for the length of {@link #refill}, in bytes. Other programs may have added long names. */
    static long estimateBytes(NftTable.Installed installed, NftTable content) {
        long bytes = estimateBytes(content);
        for (String chain : without(installed.chains(), content.chains())) {
            bytes += OBJECT_BYTES + chain.length();
        }
        for (Set<NftElement> set : installed.sets().values()) {
            bytes += 2L * (OBJECT_BYTES + NftUapi.MAX_NAME_BYTES)
                    + set.stream()
                            .mapToLong(
                                    element -> KEY_HEADER_BYTES + element.key().length() / 2)
                            .sum();
        }
        return bytes;
    }

    /**
     * Ends the transaction. Returns the sequence number of the message that the kernel acknowledges after the commit.
     */
    public int end() {
        int fence = writer.sequence();
        writer.acknowledge();
        header(NftUapi.NFNL_MSG_BATCH_END, 0, 0, NftUapi.NFNL_SUBSYS_NFTABLES);
        return fence;
    }

    /** Starts a message about the table. */
    public MessageWriter start(int type, int flags) {
        header(type, flags, family, 0);
        return writer.text(NftUapi.NFTA_TABLE, table);
    }

    /** {@code struct nfgenmsg}: address family, version 0 and a resource ID in network byte order. */
    private void header(int type, int flags, int family, int number) {
        writer.start(type, flags).bytes(family, 0, number >> 8, number & 0xff);
    }

    /** Deletes the table. Creates it before, so that the deletion succeeds in any case. */
    public void delete() {
        start(NftUapi.NFT_MSG_NEWTABLE, Uapi.NLM_F_CREATE);
        start(NftUapi.NFT_MSG_DELTABLE, 0);
    }

    /** Writes the complete table. Replaces an existing one. */
    public void rewrite(NftTable content) {
        recreate(content.sets().keySet(), content.counters());
        addChains(content, Set.of());
        content.rules().forEach(this::rule);
        content.sets().forEach((set, all) -> elements(NftUapi.NFT_MSG_NEWSETELEM, set, all, NftElement::write));
    }

    /** Replaces the table with one that has only counters and empty sets. */
    public void recreate(Collection<NftSet> sets, Map<String, Long> counters) {
        delete();
        start(NftUapi.NFT_MSG_NEWTABLE, Uapi.NLM_F_CREATE);
        for (Map.Entry<String, Long> counter : counters.entrySet()) {
            start(NftUapi.NFT_MSG_NEWOBJ, Uapi.NLM_F_CREATE)
                    .text(NftUapi.NFTA_OBJ_NAME, counter.getKey())
                    .be32(NftUapi.NFTA_OBJ_TYPE, NftUapi.NFT_OBJECT_COUNTER)
                    .nest(NftUapi.NFTA_OBJ_DATA, data -> NftElement.writeCounter(data, counter.getValue(), 0));
        }
        sets.forEach(this::addSet);
    }

    private void addSet(NftSet set) {
        setId++;
        set.write(start(NftUapi.NFT_MSG_NEWSET, Uapi.NLM_F_CREATE), setId);
    }

    private void addChains(NftTable content, Set<String> existing) {
        for (NftChain chain : content.baseChains()) {
            if (!existing.contains(chain.name())) {
                chain.write(start(NftUapi.NFT_MSG_NEWCHAIN, Uapi.NLM_F_CREATE));
            }
        }
        for (String chain : without(content.chains(), existing)) {
            start(NftUapi.NFT_MSG_NEWCHAIN, Uapi.NLM_F_CREATE).text(NftUapi.NFTA_CHAIN_NAME, chain);
        }
    }

    /**
     * Replaces all rules, and keeps the chains, sets and elements that are still needed. A rewrite would lose packets:
     * during the commit, the rules of a deleted table still run, but its maps are already empty.
     */
    void refill(NftTable.Installed installed, NftTable content) {
        start(NftUapi.NFT_MSG_DELRULE, 0);
        addChains(content, installed.chains());
        List<String> sets = content.sets().keySet().stream().map(NftSet::name).toList();
        for (String set : without(installed.sets().keySet(), sets)) {
            // Older kernels release the chains of a deleted map only after the commit.
            start(NftUapi.NFT_MSG_DELSETELEM, 0).text(NftUapi.NFTA_SET_ELEM_LIST_SET, set);
            start(NftUapi.NFT_MSG_DELSET, 0).text(NftUapi.NFTA_SET_NAME, set);
        }
        content.sets().forEach((set, wanted) -> {
            if (!installed.sets().containsKey(set.name())) {
                addSet(set);
            }
            if (set.kind().isContent()) {
                changeElements(set, installed.sets().getOrDefault(set.name(), Set.of()), wanted);
            }
        });
        List<String> chains = new ArrayList<>(content.chains());
        content.baseChains().forEach(chain -> chains.add(chain.name()));
        for (String chain : without(installed.chains(), chains)) {
            start(NftUapi.NFT_MSG_DELCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, chain);
        }
        content.rules().forEach(this::rule);
    }

    private void changeElements(NftSet set, Set<NftElement> found, List<NftElement> wanted) {
        if (set.kind() != NftSet.Kind.PREFIXES) {
            elements(NftUapi.NFT_MSG_DELSETELEM, set, without(found, wanted), NftElement::writeKey);
            elements(NftUapi.NFT_MSG_NEWSETELEM, set, without(wanted, found), NftElement::write);
        } else if (!found.equals(new HashSet<>(wanted))) {
            // The two ends of an interval cannot change separately.
            start(NftUapi.NFT_MSG_DELSETELEM, 0).text(NftUapi.NFTA_SET_ELEM_LIST_SET, set.name());
            elements(NftUapi.NFT_MSG_NEWSETELEM, set, wanted, NftElement::write);
        }
    }

    private static <T> List<T> without(Collection<T> all, Collection<T> others) {
        Set<T> excluded = new HashSet<>(others);
        return all.stream().filter(one -> !excluded.contains(one)).toList();
    }

    /** Writes a set that belongs to one rule, and returns its ID. */
    public int addAnonymousSet(List<Prefix> prefixes) {
        setId++;
        NftSet.writeAnonymous(start(NftUapi.NFT_MSG_NEWSET, Uapi.NLM_F_CREATE), setId);
        elements(NftUapi.NFT_MSG_NEWSETELEM, NftSet.ANONYMOUS, setId, prefixes, NftElement::writePrefix);
        return setId;
    }

    public void rule(NftRule rule) {
        rule.write(start(NftUapi.NFT_MSG_NEWRULE, Uapi.NLM_F_CREATE | Uapi.NLM_F_APPEND)
                .text(NftUapi.NFTA_RULE_CHAIN, rule.chain()));
    }

    public <T> void elements(int type, NftSet set, Collection<T> all, BiConsumer<MessageWriter, T> write) {
        elements(type, set.name(), 0, all, write);
    }

    /** Writes elements of a set. {@code id} is the set's ID if its name does not identify it, otherwise 0. */
    private <T> void elements(int type, String set, int id, Collection<T> all, BiConsumer<MessageWriter, T> write) {
        List<T> list = List.copyOf(all);
        for (int from = 0; from < list.size(); from += ELEMENTS_PER_MESSAGE) {
            List<T> part = list.subList(from, Math.min(from + ELEMENTS_PER_MESSAGE, list.size()));
            int flags = type == NftUapi.NFT_MSG_NEWSETELEM ? Uapi.NLM_F_CREATE : 0;
            MessageWriter message = start(type, flags).text(NftUapi.NFTA_SET_ELEM_LIST_SET, set);
            if (id != 0) {
                message.be32(NftUapi.NFTA_SET_ELEM_LIST_SET_ID, id);
            }
            message.nest(NftUapi.NFTA_SET_ELEM_LIST_ELEMENTS, e -> part.forEach(one -> write.accept(e, one)));
        }
    }
}
