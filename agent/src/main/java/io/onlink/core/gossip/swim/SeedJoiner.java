package io.onlink.core.gossip.swim;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Attempts to join at seeds where no member is known, and at the addresses of lost members. So the two sides of a network
 * partition find each other again, with or without a common seed.
 */
final class SeedJoiner {
    /** With few rejoin targets, the whole mesh still makes about this many attempts per second to contact them. */
    private static final double MIN_REJOIN_RATE = 4;

    private static final class Seed {
        long retryInterval = Timing.JOIN_RETRY_MIN;
        long nextAt;

        /** Whether the seed was an alive or suspect member at the last check, so that its loss can be noticed. */
        boolean present;

        /** Whether a join attempt at this seed has yet to be counted in the metrics as a success or failure. */
        boolean pending;

        Seed(long nextAt) {
            this.nextAt = nextAt;
        }
    }

    private final MembershipRules membership;
    private final AntiEntropy antiEntropy;
    private final RandomGenerator random;
    private final Map<Contact, Seed> seeds = new LinkedHashMap<>();
    private long rejoinAt;

    SeedJoiner(long now, MembershipRules membership, AntiEntropy antiEntropy, RandomGenerator random) {
        this.membership = membership;
        this.antiEntropy = antiEntropy;
        this.random = random;
        this.rejoinAt = now;
    }

    /** Replaces the seeds. This node keeps trying to join at each seed's address until it knows a member there. */
    void seeds(long now, Collection<Contact> addresses) {
        List<Contact> wanted =
                addresses.stream().map(Contact::anyBoot).distinct().toList();
        seeds.keySet().retainAll(wanted);
        for (int i = 0; i < wanted.size(); i++) {
            // Under overload, only one seed is asked at once. Its answer usually includes the others.
            boolean first = i == Math.floorMod(membership.self().boot(), wanted.size());
            seeds.putIfAbsent(wanted.get(i), new Seed(first ? now - overloadDelay() : now));
        }
    }

    void tick(long now) {
        seeds.forEach((address, seed) -> {
            if (Timing.due(seed.nextAt + overloadDelay(), now)) {
                tryToJoin(now, address, seed);
            }
        });
        if (Timing.due(rejoinAt + overloadDelay(), now)) {
            rejoinAt = now + jittered(Timing.REJOIN);
            membership.members.expireTombstones(now);
            tryToRejoin(now);
        }
    }

    private void tryToJoin(long now, Contact address, Seed seed) {
        boolean present = membership.members.isPresentAt(address);
        seed.nextAt = now + jittered(present ? Timing.JOIN_RETRY_MAX : seed.retryInterval);
        long longest = membership.isAlone() ? Timing.JOIN_RETRY_ALONE : Timing.JOIN_RETRY_MAX;
        seed.retryInterval = present ? Timing.JOIN_RETRY_MIN : Math.min(2 * seed.retryInterval, longest);
        countResult(seed, present);
        if (!present) {
            seed.pending = true;
            antiEntropy.sendDigest(address);
        }
    }

    /** Counts the last join attempt at this seed in the metrics as a success or failure, unless already counted. */
    private void countResult(Seed seed, boolean success) {
        if (seed.pending) {
            seed.pending = false;
            membership.counts.joinAttempt(success);
        }
    }

    /** Returns a random 75 to 125 % of the interval, so that nodes that started together do not stay in step. */
    private long jittered(long nanos) {
        return nanos * 3 / 4 + random.nextLong(nanos / 2);
    }

    /**
     * May contact one random rejoin target. The chance falls with the size of the mesh, as all members share this work,
     * and with the time since the target was lost.
     */
    private void tryToRejoin(long now) {
        List<Map.Entry<Contact, Long>> lost =
                List.copyOf(membership.members.lost().entrySet());
        double share = Math.max(MIN_REJOIN_RATE, lost.size()) / membership.members.size();
        if (lost.isEmpty() || random.nextDouble() >= share) {
            return;
        }
        Map.Entry<Contact, Long> target = lost.get(random.nextInt(lost.size()));
        if (random.nextDouble() < rejoinProbability(now - target.getValue())) {
            antiEntropy.sendDigest(target.getKey());
        }
    }

    /** Returns the chance to contact a rejoin target lost {@code age} ns ago: 1 for an hour, then down to 1/60. */
    private static double rejoinProbability(long age) {
        double interval =
                Math.min((double) Timing.REJOIN_MAX, age * (double) Timing.REJOIN / Timing.REJOIN_BACKOFF_AFTER);
        return Math.min(1, (double) Timing.REJOIN / interval);
    }

    /** Notes which seeds are alive or suspect members. A seed that was just lost is tried soon, as it may restart. */
    void membersChanged(long now) {
        seeds.forEach((address, seed) -> {
            boolean present = membership.members.isPresentAt(address);
            if (seed.present && !present) {
                seed.retryInterval = Timing.JOIN_RETRY_MIN;
                seed.nextAt = now + Timing.JOIN_RETRY_MIN;
            }
            if (present) {
                countResult(seed, true);
            }
            seed.present = present;
        });
    }

    /** Returns when a seed or rejoin target is next contacted, in monotonic nanoseconds, or {@link Timing#NEVER}. */
    long deadline() {
        long next = membership.members.lost().isEmpty() ? Timing.NEVER : rejoinAt;
        for (Seed seed : seeds.values()) {
            next = Timing.earlier(next, seed.nextAt);
        }
        return next == Timing.NEVER ? next : next + overloadDelay();
    }

    /** Returns the ns by which CPU overload postpones join attempts, so that an equally slow seed can answer first. */
    private long overloadDelay() {
        return 3 * membership.health.overload.delay();
    }
}
