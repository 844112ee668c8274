package io.onlink.linux.nft;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The complete content of a table.
 *
 * @param baseChains the chains with a hook
 * @param chains names of the other chains
 * @param sets the sets and maps with their elements
 * @param rules the rules of all chains, in order
 * @param counters the named counters, with the packets at which they begin
 */
public record NftTable(
        List<NftChain> baseChains,
        List<String> chains,
        Map<NftSet, List<NftElement>> sets,
        List<NftRule> rules,
        Map<String, Long> counters) {
    public static final NftTable EMPTY = new NftTable(List.of(), List.of(), Map.of(), List.of(), Map.of());

    /**
     * What a table in the kernel has besides rules and counters.
     *
     * @param chains names of all chains
     * @param sets the elements by the name of their set
     */
    public record Installed(Set<String> chains, Map<String, Set<NftElement>> sets) {}

    /** What a kernel with this table has. */
    Installed installed() {
        Set<String> names = new HashSet<>(chains);
        baseChains.forEach(chain -> names.add(chain.name()));
        Map<String, Set<NftElement>> elements = new HashMap<>();
        sets.forEach((set, all) -> elements.put(set.name(), new HashSet<>(all)));
        return new Installed(names, elements);
    }
}
