package io.onlink.core.status;

import static io.onlink.core.status.Code.*;

import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * Says which error explains which other problems. Status, doctor and the log then show only the cause. A cause that is
 * about one peer explains only problems about that peer.
 *
 * <p>A fault explains faults in what depends on it. Paths depend on the contact with seeds and peers, that contact on
 * this host's claim, and the claim on its link and address.
 */
final class Causes {
    /** The problems that arise when this host does not hear other agents. A lost or duplicate node IP hides them. */
    private static final Set<Code> PEERS = EnumSet.of(
            WRONG_KEY, PUBLIC_IP, NO_SEED, NO_SUBNET, ISOLATED, STARTING, PEER_SILENT, HOSTS_GONE, STALE_SEEDS);

    /** The problems that arise when packets to a peer fail. A fault in this host's address or claim hides them. */
    private static final Set<Code> PATHS =
            EnumSet.of(RELAYED, GUARD_DROPS, INDIRECT_ONLY, NO_KEYS, NO_TUNNEL, NOT_IN_EFFECT, LOSSY);

    private static final Map<Code, Set<Code>> OF = new EnumMap<>(Code.class);

    static {
        // Causes in this host's link and address.
        explains(NODE_IP, PEERS, SOURCE, RP_FILTER, OWN_CLAIM, NOT_ENCRYPTED);
        explains(NODE_IP, PATHS);
        explains(KERNEL, GUARD, NO_PROBES);
        explains(FIREWALL_GOSSIP, PUBLIC_IP, NO_SEED, ISOLATED, PEER_SILENT, INDIRECT_ONLY, NO_KEYS);
        explains(FIREWALL_INPUT, NOT_ENCRYPTED, NO_KEYS, NO_TUNNEL, NOT_IN_EFFECT);
        explains(RP_FILTER, NO_SEED, INDIRECT_ONLY, NO_TUNNEL);
        explains(SOURCE, GUARD_DROPS, NO_TUNNEL);
        explains(SHADOWED, SHADOWED_NODE_IP, NO_TUNNEL);
        explains(NEIGHBOURS, INDIRECT_ONLY, NO_TUNNEL, LOSSY);
        explains(CONNTRACK, LOSSY);
        explains(ENCRYPT, NOT_ENCRYPTED, NO_KEYS);

        // Causes in the claim of this host or of the peer.
        explains(ADDRESS_IN_USE, PEERS, OWN_CLAIM, CLAIM, NOT_ENCRYPTED);
        explains(ADDRESS_IN_USE, PATHS);
        explains(NAME_IN_USE, PATHS, OWN_CLAIM);
        explains(OWN_CLAIM, PATHS, WORKLOAD);

        // Causes in the contact with seeds and peers.
        explains(WRONG_KEY, ISOLATED);
        explains(PUBLIC_IP, NO_SEED, ISOLATED, PEER_SILENT);
        explains(NO_SEED, NO_SUBNET, ISOLATED, PEER_SILENT);
        explains(NO_SUBNET, STARTING);
        explains(CHOOSING, STARTING);
        explains(ISOLATED, PEER_SILENT);
        explains(OLD_AGENT, INDIRECT_ONLY, NOT_ENCRYPTED, NO_KEYS);

        // Causes in the paths to peers.
        explains(INDIRECT_ONLY, NOT_ENCRYPTED);
        explains(NOT_ENCRYPTED, NO_KEYS, NO_TUNNEL);
        explains(GUARD_DROPS, NO_TUNNEL);
    }

    private Causes() {}

    /** Returns the codes of the errors that can cause a problem with this code, and so hide it from the user. */
    static Set<Code> of(Code consequence) {
        return Collections.unmodifiableSet(OF.getOrDefault(consequence, Set.of()));
    }

    private static void explains(Code cause, Set<Code> group, Code... others) {
        explains(cause, group.toArray(Code[]::new));
        explains(cause, others);
    }

    private static void explains(Code cause, Code... consequences) {
        for (Code consequence : consequences) {
            OF.computeIfAbsent(consequence, any -> EnumSet.noneOf(Code.class)).add(cause);
        }
    }
}
