package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A plan holds the parameters of one simulation, which are derived from a random seed.
 *
 * @param seed All random numbers are derived from this seed.
 * @param hosts The mesh has this many hosts, from 2 to 50.
 * @param seedHosts This many hosts, counted from the first host, are gossip seeds.
 * @param faultPeriod Two faults are this many nanoseconds apart on average.
 * @param length The simulation lasts this many nanoseconds of virtual time.
 * @param auto If true, all hosts choose their subnets themselves.
 * @param broken If true, some pairs of hosts lose their direct path for good, and other hosts relay their packets; see
 *     {@link BrokenPairs}.
 * @param nat If true, some pairs of hosts have no direct path because of NAT routers; see {@link HomeRouters}.
 */
record Plan(
        long seed, int hosts, int seedHosts, long faultPeriod, long length, boolean auto, boolean broken, boolean nat) {
    /** This value of {@code faultPeriod} replaces random faults by the host life cycles of {@link Lives}. */
    private static final long EPISODES = -1;

    /**
     * A simulation continues this long after the last fault. The time covers the detection of a failed peer, the period
     * for which routes to it are kept, one periodic comparison of the kernel with the wanted routes, and a final period
     * in which no agent may change its kernel.
     */
    static final long SETTLING_TIME = 150 * VirtualTime.SECOND;

    static final long TEN_MINUTES = 600 * VirtualTime.SECOND;

    private static final int MAX_HOSTS_WITH_CARRIERS = 16;
    private static final int MAX_HOSTS_WITH_ENCRYPTION = 8;

    /**
     * Returns the parameters for a ten-minute simulation of a mesh with 2 to {@code maxHosts} hosts. Small host counts
     * are likelier: with a limit of 50, half of all seeds give up to 4 hosts, a fifth give more than 16, and one in 20
     * gives more than 37.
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

    /**
     * Returns the parameters for a short simulation in a unit test, with 2 to 6 hosts and many faults in the first 90
     * simulated seconds.
     */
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

    /** Returns a copy of this plan in which all hosts choose their subnets themselves ({@code subnet: auto}). */
    Plan withAutoSubnets() {
        return new Plan(seed, hosts, seedHosts, faultPeriod, length, true, false, false);
    }

    /**
     * Returns a plan with 3 to {@code maxHosts} hosts, in which some pairs have no direct path. All hosts are gossip
     * seeds, so that each host finds the hosts that it can reach directly.
     */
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

    /**
     * Returns a plan in which nine hosts can reach only one hub host, which is the gossip seed. No other faults occur.
     */
    static Plan hub(long seed) {
        return new Plan(seed, 10, 1, 0, SETTLING_TIME, false, true, false);
    }

    /**
     * Returns a plan with up to {@code maxHosts} hosts. One or two are gossip seeds with public addresses, and the rest
     * are behind NAT.
     */
    static Plan nat(long seed, int maxHosts) {
        Plan any = broken(seed, maxHosts);
        return new Plan(seed, any.hosts, 1 + (int) (seed % 2), any.faultPeriod, any.length, false, true, true);
    }

    /** Returns a plan without faults, with two publicly reachable gossip seeds and ten hosts behind NAT routers. */
    static Plan homes(long seed) {
        return new Plan(seed, 12, 2, 0, 75 * VirtualTime.SECOND, seed % 2 == 1, true, true);
    }

    /** Returns a plan in which three to six hosts join, leave, die, return and are replaced. */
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

    /** Returns the command-line argument that selects this kind of plan in {@link Simulation}. */
    String mode() {
        if (playsLives()) {
            return "lives";
        }
        if (nat) {
            return isCalm() ? "homes" : "nat";
        }
        return auto ? "auto" : isCalm() ? "hub" : broken ? "broken" : "";
    }

    /**
     * Returns whether the hosts may use other transports than IPIP, such as UDP or WireGuard. They always may if some
     * pairs of hosts have no direct path, and never in a simulation of host life cycles ({@link Lives}). Otherwise the
     * last digit of {@code seed} must be 3 or 6 (with up to 16 hosts), or 5 or 8 (with up to 8 hosts).
     */
    boolean hasCarriers() {
        if (playsLives()) {
            return false;
        }
        return broken || (hosts <= MAX_HOSTS_WITH_CARRIERS && (seed % 10 == 3 || seed % 10 == 6 || encrypts()));
    }

    /**
     * Returns whether hosts encrypt their tunnel traffic, which they do for two of every ten random seeds. Only small
     * meshes encrypt, because each pair of hosts needs several key exchanges.
     */
    boolean encrypts() {
        return !playsLives() && hosts <= MAX_HOSTS_WITH_ENCRYPTION && (seed % 10 == 5 || seed % 10 == 8);
    }

    /**
     * Returns the prefix length of the subnets that hosts choose themselves. The length is such that the /15 overlay
     * has room for at most four subnets per host.
     */
    int autoLength() {
        return 16 + 32 - Integer.numberOfLeadingZeros(hosts);
    }

    /** Returns the virtual time at which all faults end, in nanoseconds. */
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
