package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * The parameters of a run, drawn from its seed.
 *
 * @param seed of all random numbers
 * @param hosts number of hosts, 2 to 50
 * @param seedHosts how many of them are seeds; these are the first ones
 * @param faultPeriod mean time between two faults, in nanoseconds
 * @param length of the run, in nanoseconds of virtual time
 * @param auto whether all hosts choose their subnets themselves
 * @param broken whether some pairs never reach each other again, and hosts relay; see {@link BrokenPairs}
 * @param nat whether the cause is shared NAT; see {@link HomeRouters}
 */
record Plan(
        long seed, int hosts, int seedHosts, long faultPeriod, long length, boolean auto, boolean broken, boolean nat) {
    /** A run with this period has the episodes of {@link Lives} in place of random faults. */
    private static final long EPISODES = -1;

    /** Time after the last fault: a hold, a detection, a resync, and a time without any write. */
    static final long SETTLING_TIME = 150 * VirtualTime.SECOND;

    static final long TEN_MINUTES = 600 * VirtualTime.SECOND;

    private static final int MAX_HOSTS_WITH_CARRIERS = 16;
    private static final int MAX_HOSTS_WITH_ENCRYPTION = 8;

    /**
     * A ten-minute run with at most that many hosts. Most runs are small: of 50 hosts at most, half of the runs have up
     * to 4, a fifth have more than 16, and one in 20 has more than 37.
     */
    static Plan of(long seed, int maxHosts) {
        SplittableRandom random = new SplittableRandom(seed);
        int hosts = Math.min(maxHosts, (int) (2 * Math.pow((maxHosts + 1) / 2.0, square(random.nextDouble()))));
        int seeds = Math.min(hosts, random.nextInt(1, 4));
        long period = random.nextLong(3, 40) * VirtualTime.SECOND;
        return new Plan(seed, hosts, seeds, period, TEN_MINUTES, false, false, false);
    }

    private static double square(double x) {
        return x * x;
    }

    /** A short run for tests: few hosts, and many faults in the first 90 seconds. */
    static Plan brief(long seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        int hosts = Math.min(random.nextInt(2, 7), random.nextInt(2, 7));
        long period = random.nextLong(2, 10) * VirtualTime.SECOND;
        return new Plan(
                seed,
                hosts,
                Math.min(hosts, random.nextInt(1, 4)),
                period,
                SETTLING_TIME + 90 * VirtualTime.SECOND,
                false,
                false,
                false);
    }

    /** The same run with {@code subnet: auto} on all hosts. */
    Plan withAutoSubnets() {
        return new Plan(seed, hosts, seedHosts, faultPeriod, length, true, false, false);
    }

    /** A run with broken pairs, and 3 to {@code maxHosts} hosts. All are seeds, so that each finds its neighbours. */
    static Plan broken(long seed, int maxHosts) {
        SplittableRandom random = new SplittableRandom(seed);
        int hosts = Math.min(random.nextInt(3, maxHosts + 1), random.nextInt(4, maxHosts + 2));
        return new Plan(
                seed,
                hosts,
                hosts,
                random.nextLong(3, 20) * VirtualTime.SECOND,
                SETTLING_TIME + 120 * VirtualTime.SECOND,
                false,
                true,
                false);
    }

    /** Nine hosts that reach only the first one, which is the seed. There are no other faults. */
    static Plan hub(long seed) {
        return new Plan(seed, 10, 1, 0, SETTLING_TIME, false, true, false);
    }

    /** One or two public seeds, and up to {@code maxHosts} hosts in all. */
    static Plan nat(long seed, int maxHosts) {
        Plan any = broken(seed, maxHosts);
        return new Plan(seed, any.hosts, 1 + (int) (seed % 2), any.faultPeriod, any.length, false, true, true);
    }

    /** Two public seeds and ten hosts behind shared NAT. There are no faults. */
    static Plan homes(long seed) {
        return new Plan(seed, 12, 2, 0, 75 * VirtualTime.SECOND, seed % 2 == 1, true, true);
    }

    /** Returns a run in which the three to six hosts join, leave, die, return and are replaced. */
    static Plan lives(long seed) {
        long length = Lives.FIRST + Lives.EPISODES * Lives.EPISODE + SETTLING_TIME;
        return new Plan(seed, 3 + (int) (seed / 4 % 4), 1, EPISODES, length, false, false, false);
    }

    boolean playsLives() {
        return faultPeriod == EPISODES;
    }

    boolean isCalm() {
        return faultPeriod == 0;
    }

    /** The word that selects such runs in {@link Simulation}. */
    String mode() {
        if (playsLives()) {
            return "lives";
        }
        if (nat) {
            return isCalm() ? "homes" : "nat";
        }
        return auto ? "auto" : isCalm() ? "hub" : broken ? "broken" : "";
    }

    /** Whether the hosts have other carriers than the tunnel: in four runs of ten, unless the mesh is large. */
    boolean hasCarriers() {
        if (playsLives()) {
            return false;
        }
        return broken || (hosts <= MAX_HOSTS_WITH_CARRIERS && (seed % 10 == 3 || seed % 10 == 6 || encrypts()));
    }

    /** Whether hosts encrypt: in two of these four runs, if the mesh is small. Each pair needs several key exchanges. */
    boolean encrypts() {
        return !playsLives() && hosts <= MAX_HOSTS_WITH_ENCRYPTION && (seed % 10 == 5 || seed % 10 == 8);
    }

    /** Prefix length of the subnets that hosts choose. The overlay, a /15, has at most four for each host. */
    int autoLength() {
        return 16 + 32 - Integer.numberOfLeadingZeros(hosts);
    }

    /** When all faults are over, in nanoseconds. */
    long faultsEnd() {
        return length - SETTLING_TIME;
    }

    Set<Ipv4> seedAddresses() {
        Set<Ipv4> addresses = new TreeSet<>();
        for (int i = 1; i <= seedHosts; i++) {
            addresses.add(SimHost.ip(i));
        }
        return addresses;
    }
}
