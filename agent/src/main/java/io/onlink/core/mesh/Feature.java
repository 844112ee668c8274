package io.onlink.core.mesh;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An ability or setting that a node advertises to its peers as one bit. The number of that bit never changes. */
public enum Feature {
    /** The node accepts packets without a tunnel from peers on the same link. */
    DIRECT(0),
    /** The node accepts IPIP in UDP. */
    UDP(1),
    /** The node asks its peers to use the carrier IPIP in UDP, even where plain IPIP passes. */
    UDP_ALWAYS(2),
    /** The node creates a gre link to each peer that also advertises this feature. */
    GRE(3),
    /** The node creates a sit link to each peer that also advertises this feature. */
    SIT(4),
    /** The node creates a vti link to each peer that also advertises this feature. */
    VTI(5),
    /** The node understands the messages of the IPsec key exchange. */
    KEY_EXCHANGE(6),
    /** The node can encrypt by ESP, and prefers that with every peer unless it has the bit 26. */
    ENCRYPT(7),
    /** The node requires encryption: it exchanges no overlay traffic with its peers in clear text. */
    ENCRYPT_REQUIRED(8),
    /** The node uses WireGuard with peers that also advertise this feature. */
    WIREGUARD(10),
    /** The node passes gossip on for members that do not reach each other, and accepts such gossip. */
    DETOURS(11),
    /** The node can use a relay to reach peers that also advertise this feature. */
    RELAYED(12),
    /** The node acts as a relay for other nodes. */
    RELAYS(13),
    /** The node is short-lived: when it loses its routes, its peers forget it as if it had left. */
    EPHEMERAL(14),
    /** The node accepts IPv6 trials that a peer sends from one address per carrier, to pass reverse path filters. */
    TRIAL_SOURCES(16),
    /** The node lowers the MTU of its route to a peer until its probes reach that peer unfragmented. */
    AVOIDS_FRAGMENTS(17),
    /** The node has a bridge for its workloads, with the first host address of the node's subnet. */
    BRIDGE(18),
    /** When a peer reports that its probes to the node get no reply, the node probes that peer at once. */
    CHECKS_BACK(20),
    /** The node is behind shared NAT, advertises a placeholder, and connects to a peer on its {@code CALL_BACK}. */
    BEHIND_SHARED_NAT(21),
    /** A name server at the node's IPv4 tunnel address answers for the node's workloads. */
    DNS(23),
    /** The node runs 0.8.0 or later. It also sets the bits 9, 15, 19, 22 and 24, which 0.8.0 expects of its peers. */
    BASELINE(25),
    /** The node does not ask for encryption between private addresses, but it encrypts if its peer asks. */
    PLAIN_IN_PRIVATE(26),
    /** The node prefers encryption, even if it cannot use ESP. The bit 26 limits that to public pairs. */
    PREFERS_ENCRYPTION(27),
    /** The node requires encryption for each pair with a public address. */
    REQUIRES_IN_PUBLIC(28),
    /** The node's advertised MTU is the largest IPv6 packet that its bridge takes, plus the 4 bytes of GRE's header. */
    MTU_OF_BRIDGE(29),

    /** The node stores the settings of {@code onlink set --all}, and passes them on. */
    TAKES_SETTINGS(30),

    /** The node has such settings, so a node without them must get them before it admits a new peer. */
    HAS_SETTINGS(31);

    /** An agent of 0.8.0 sends reports, orders, acknowledgements and NAT traffic only to peers with these bits. */
    private static final int SENT_WITH_BASELINE = 1 << 9 | 1 << 15 | 1 << 19 | 1 << 22 | 1 << 24;

    private static final int KNOWN = encode(EnumSet.allOf(Feature.class));

    /** Caches the feature set for each advertised bit mask, because thousands of nodes have the same features. */
    private static final Map<Integer, Set<Feature>> SETS = new ConcurrentHashMap<>();

    private final int mask;

    Feature(int bit) {
        this.mask = 1 << bit;
    }

    /** Returns the bit mask that represents these features in an advertisement. */
    public static int encode(Set<Feature> features) {
        int bits = 0;
        for (Feature feature : features) {
            bits |= feature.mask;
        }
        return features.contains(BASELINE) ? bits | SENT_WITH_BASELINE : bits;
    }

    /** Returns the features in the bit mask of an advertisement. Unknown bits are ignored. */
    public static Set<Feature> decode(int bits) {
        return SETS.computeIfAbsent(
                bits & KNOWN,
                known -> Stream.of(values())
                        .filter(feature -> (known & feature.mask) != 0)
                        .collect(Collectors.toUnmodifiableSet()));
    }
}
