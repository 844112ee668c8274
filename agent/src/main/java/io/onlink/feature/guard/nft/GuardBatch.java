package io.onlink.feature.guard.nft;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.NftBatch;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Writes the table of {@link NftLayout} into a transaction: all of it, or only the peers that have changed. */
final class GuardBatch {
    /** Bytes for a peer's chain, rule and set elements, without its prefixes. */
    private static final int PEER_BYTES = 900;

    private final NftBatch batch;

    GuardBatch(NftBatch batch) {
        this.batch = batch;
    }

    /** Upper limit for the length of {@link #rewrite}, in bytes. */
    static long estimateBytes(GuardTable content) {
        return estimateBytes(content.pairs().size(), nodeIps(content.pairs()).size(), content.own());
    }

    /** Upper limit for the length of {@link #update}, in bytes. The rule of a changed peer is written again. */
    static long estimateBytes(GuardTable target, GuardChange.Update change) {
        Set<Ipv4> changed = changedPeers(change);
        long pairs = pairsOf(changed, target).size();
        return estimateBytes(pairs, changed.size(), change.addOwn()) + estimateBytes(0, 0, change.removeOwn());
    }

    private static long estimateBytes(long pairs, long peers, Collection<Prefix> own) {
        return NftBatch.FIXED_BYTES + peers * PEER_BYTES + (pairs + own.size()) * NftElement.PREFIX_BYTES;
    }

    private static NavigableSet<AllowedSource> pairsOf(Set<Ipv4> peers, GuardTable table) {
        NavigableSet<AllowedSource> pairs = new TreeSet<>();
        table.pairs().stream().filter(pair -> peers.contains(pair.outer())).forEach(pairs::add);
        return pairs;
    }

    private static Set<Ipv4> changedPeers(GuardChange.Update change) {
        Set<Ipv4> changed = new TreeSet<>(nodeIps(change.addPairs()));
        changed.addAll(nodeIps(change.removePairs()));
        return changed;
    }

    /** Writes the complete table. Replaces an existing one. */
    void rewrite(NftLayout layout, GuardTable content) {
        batch.recreate(NftLayout.SETS, NftLayout.counters(GuardCounts.NONE));
        layout.chains().forEach(chain -> chain.write(batch.start(NftUapi.NFT_MSG_NEWCHAIN, Uapi.NLM_F_CREATE)));
        addChain(NftLayout.FROM_TUNNEL);
        layout.rules().forEach(batch::rule);
        SortedSet<Ipv4> peers = nodeIps(content.pairs());
        Map<Ipv4, List<Prefix>> prefixes = prefixes(content.pairs());
        prefixes.forEach(this::addChain);
        batch.elements(NftUapi.NFT_MSG_NEWSETELEM, NftLayout.SENDERS, peers, GuardBatch::writeJump);
        for (NftSet set : NftLayout.PEER_SETS) {
            batch.elements(NftUapi.NFT_MSG_NEWSETELEM, set, peers, NftElement::writeAddress);
        }
        batch.elements(NftUapi.NFT_MSG_NEWSETELEM, NftLayout.OWN, content.own(), NftElement::writePrefix);
    }

    /** Replaces the rules of the layout in an existing table. The sets and the peers' rules stay as another version has written them. */
    void renew(NftLayout layout) {
        addChain(NftLayout.FROM_TUNNEL);
        layout.chainNames().forEach(this::flush);
        layout.rules().forEach(batch::rule);
    }

    /** Changes the peers' chains and the sets. Deletions come first, because a new element may overlap an old one. */
    void update(GuardTable current, GuardTable target, GuardChange.Update change) {
        Set<Ipv4> changed = changedPeers(change);
        SortedSet<AllowedSource> pairs = pairsOf(changed, target);
        SortedSet<Ipv4> before = nodeIps(pairsOf(changed, current));
        SortedSet<Ipv4> after = nodeIps(pairs);
        SortedSet<Ipv4> removed = minus(before, after);
        SortedSet<Ipv4> added = minus(after, before);
        batch.elements(NftUapi.NFT_MSG_DELSETELEM, NftLayout.SENDERS, removed, GuardBatch::writeJump);
        for (Ipv4 peer : removed) {
            flush(NftLayout.chainOf(peer));
            batch.start(NftUapi.NFT_MSG_DELCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, NftLayout.chainOf(peer));
        }
        Map<Ipv4, List<Prefix>> prefixes = prefixes(pairs);
        for (Ipv4 peer : minus(new TreeSet<>(changed), removed)) {
            List<Prefix> inner = Objects.requireNonNull(prefixes.get(peer));
            if (added.contains(peer)) {
                addChain(peer, inner);
            } else {
                flush(NftLayout.chainOf(peer));
                addPeerRule(peer, inner);
            }
        }
        batch.elements(NftUapi.NFT_MSG_NEWSETELEM, NftLayout.SENDERS, added, GuardBatch::writeJump);
        batch.elements(NftUapi.NFT_MSG_DELSETELEM, NftLayout.OWN, change.removeOwn(), NftElement::writePrefix);
        batch.elements(NftUapi.NFT_MSG_NEWSETELEM, NftLayout.OWN, change.addOwn(), NftElement::writePrefix);
        for (NftSet set : NftLayout.PEER_SETS) {
            batch.elements(NftUapi.NFT_MSG_DELSETELEM, set, removed, NftElement::writeAddress);
            batch.elements(NftUapi.NFT_MSG_NEWSETELEM, set, added, NftElement::writeAddress);
        }
    }

    /** The inner sources by node IP, sorted. */
    static Map<Ipv4, List<Prefix>> prefixes(Collection<AllowedSource> pairs) {
        Map<Ipv4, List<Prefix>> prefixes = new TreeMap<>();
        pairs.forEach(pair -> prefixes.computeIfAbsent(pair.outer(), peer -> new ArrayList<>())
                .add(pair.inner()));
        return prefixes;
    }

    /** Deletes all rules in a chain. */
    private void flush(String chain) {
        batch.start(NftUapi.NFT_MSG_DELRULE, 0).text(NftUapi.NFTA_RULE_CHAIN, chain);
    }

    /** An existing chain stays as it is. */
    private void addChain(String name) {
        batch.start(NftUapi.NFT_MSG_NEWCHAIN, Uapi.NLM_F_CREATE).text(NftUapi.NFTA_CHAIN_NAME, name);
    }

    private void addChain(Ipv4 peer, List<Prefix> prefixes) {
        addChain(NftLayout.chainOf(peer));
        addPeerRule(peer, prefixes);
    }

    private void addPeerRule(Ipv4 peer, List<Prefix> prefixes) {
        int setId = prefixes.size() > 1 ? batch.addAnonymousSet(prefixes) : 0;
        batch.rule(NftLayout.peerRule(peer, prefixes, setId));
    }

    /** The node IPs of the peers. */
    static SortedSet<Ipv4> nodeIps(Collection<AllowedSource> pairs) {
        SortedSet<Ipv4> nodeIps = new TreeSet<>();
        pairs.forEach(pair -> nodeIps.add(pair.outer()));
        return nodeIps;
    }

    private static SortedSet<Ipv4> minus(SortedSet<Ipv4> of, SortedSet<Ipv4> less) {
        SortedSet<Ipv4> rest = new TreeSet<>(of);
        rest.removeAll(less);
        return rest;
    }

    /** Writes a map's element: a jump to the chain of that peer. */
    private static void writeJump(MessageWriter list, Ipv4 peer) {
        NftElement.write(list, NftElement.of(peer.bytes(), NftLayout.chainOf(peer)));
    }
}
