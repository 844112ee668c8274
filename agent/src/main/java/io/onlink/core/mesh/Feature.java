package io.onlink.core.mesh;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Something that a node advertises to its peers. Its bit in the advertisement never changes. */
public enum Feature {
    /** It accepts packets without a tunnel from peers on the same link. */
    DIRECT(0),
    /** It accepts IPIP in UDP. */
    UDP(1),
    /** It asks for IPIP in UDP, even where plain IPIP passes. */
    UDP_ALWAYS(2),
    /** It has a gre link for each peer that has one too. */
    GRE(3),
    /** It has a sit link for each peer that has one too. */
    SIT(4),
    /** It has a vti link for each peer that has one too. */
    VTI(5),
    /** It understands the messages of the key exchange. */
    KEY_EXCHANGE(6),
    /** It encrypts by ESP with peers that do so too. A node without it may encrypt by WireGuard. */
    ENCRYPT(7),
    /** It sends and accepts encrypted packets only. */
    ENCRYPT_REQUIRED(8),
    /** It answers requests for its status, and says where it serves metrics. */
    REPORTS(9),
    /** It uses WireGuard with peers that do so too. */
    WIREGUARD(10),
    /** It passes gossip on for members that do not reach each other, and accepts such gossip. */
    DETOURS(11),
    /** It talks through a relay with peers that do so too. */
    RELAYED(12),
    /** It relays for others. */
    RELAYS(13),
    /** It is short-lived: when it loses its routes, others forget it as if it had left. */
    EPHEMERAL(14),
    /** It forgets short-lived hosts, and carries out the order of {@code onlink forget}. */
    FORGETS(15),
    /** It accepts IPv6 trials from a separate address for each carrier. */
    TRIAL_SOURCES(16),
    /** It lowers the MTU of its routes until its probes arrive unfragmented. */
    AVOIDS_FRAGMENTS(17),
    /** It has a bridge with the first host address of the subnet that has its tunnel address. */
    BRIDGE(18),
    /** It chooses its subnet, and takes it sooner if all members acknowledge it with frame type 17. */
    AWAITS_ACKNOWLEDGEMENTS(19),
    /** It probes a peer at once if that peer reports unanswered probes with frame type 18. */
    CHECKS_BACK(20),
    /** It is behind shared NAT, and accepts frame type 19. Its advertised address is a placeholder. */
    BEHIND_SHARED_NAT(21),
    /** It answers hosts behind shared NAT at the source of their packets, and passes on frame types 17 and 18 for them. */
    KNOWS_SHARED_NAT(22),
    /** A name server at its IPv4 tunnel address answers for its workloads. */
    DNS(23),
    /** It chooses its subnet, and takes the oldest reserved subnet if no other one is free. */
    KNOWS_RESERVATIONS(24),
    /** It passes on each removal and each {@code onlink forget} that it learns of. */
    PASSES_NEWS(25);

    private static final int KNOWN = encode(EnumSet.allOf(Feature.class));

    /** Thousands of nodes have the same features. */
    private static final Map<Integer, Set<Feature>> SETS = new ConcurrentHashMap<>();

    private final int mask;

    Feature(int bit) {
        this.mask = 1 << bit;
    }

    /** The features as the advertisement has them. */
    public static int encode(Set<Feature> features) {
        int bits = 0;
        for (Feature feature : features) {
            bits |= feature.mask;
        }
        return bits;
    }

    /** The features of an advertisement. Unknown bits are ignored. */
    public static Set<Feature> decode(int bits) {
        return SETS.computeIfAbsent(
                bits & KNOWN,
                known -> Stream.of(values())
                        .filter(feature -> (known & feature.mask) != 0)
                        .collect(Collectors.toUnmodifiableSet()));
    }
}
