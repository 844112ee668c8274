package io.onlink.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests run the {@link Simulation} with a few random seeds. {@code lab/measure/simulate} can run thousands. */
class SimulationTest {
    private static final int SHORT_RUNS = 90;

    /**
     * This many short simulations, with seeds 0 to 19, run in the fast test; the rest run in the slow test. The last
     * digit of a seed selects the tunnel types and encryption, so these runs cover each digit twice.
     */
    private static final int FIRST_RUNS = 20;

    private static void assertInvariantsHold(Plan plan, int hosts) {
        World.Result result = Simulation.run(plan);
        assertThat(result.passed()).as(Simulation.report(result, hosts)).isTrue();
    }

    @Test
    void sameSeedGivesTheSameRun() {
        for (long seed = 0; seed < 3; seed++) {
            assertThat(Simulation.run(Plan.brief(seed)).hash())
                    .isEqualTo(Simulation.run(Plan.brief(seed)).hash())
                    .isNotEqualTo(Simulation.run(Plan.brief(seed + 1)).hash());
        }
    }

    @Test
    void invariantsHoldInShortRuns() {
        for (long seed = 0; seed < FIRST_RUNS; seed++) {
            assertInvariantsHold(Plan.brief(seed), 0);
        }
    }

    @Tag("slow")
    @Test
    void invariantsHoldInMoreShortRuns() {
        for (long seed = FIRST_RUNS; seed < SHORT_RUNS; seed++) {
            assertInvariantsHold(Plan.brief(seed), 0);
        }
    }

    @Test
    void hostsChooseDifferentSubnets() {
        for (long seed = 0; seed < SHORT_RUNS / 6; seed++) {
            assertInvariantsHold(Plan.brief(seed).withAutoSubnets(), 0);
        }
    }

    @Test
    void allAgentsAgreeOnWhoIsExpectedBack() {
        for (long seed = 0; seed < 12; seed++) {
            assertInvariantsHold(Plan.lives(seed), 0);
        }
    }

    @Test
    void newHostLeavesTheSubnetOfAHostThatIsOff() {
        long noOtherFaults = 1000 * Plan.TEN_MINUTES;
        assertInvariantsHold(new Plan(4, 4, 1, noOtherFaults, Plan.brief(0).length(), true, false, false), 0);
    }

    /**
     * With the random seed 46, the only gossip seed restarts without its state files, and a new host that needs a
     * subnet contacts it before the existing members do. The new host must not choose a subnet that is in use.
     */
    @Test
    void restartedSeedGivesAwayNoSubnet() {
        assertInvariantsHold(Plan.brief(46).withAutoSubnets(), 0);
    }

    /** With the random seed 969, two agents stop before they have a seniority, and a malicious member outranks them. */
    @Test
    void invariantsHoldIfAgentsStopWithoutASeniority() {
        assertInvariantsHold(Plan.brief(969), 0);
    }

    @Test
    void pairsWithACommonNeighbourAreConnected() {
        for (long seed = 0; seed < 10; seed++) {
            assertInvariantsHold(Plan.broken(seed, 5), 5);
        }
    }

    @Test
    void spokesOfAHubStayAlive() {
        assertInvariantsHold(Plan.hub(1), 10);
    }

    @Test
    void hostsBehindSharedNatAreConnected() {
        for (long seed = 0; seed < 10; seed++) {
            assertInvariantsHold(Plan.nat(seed, 5), 5);
        }
    }

    @Test
    void tenHomesJoinWithoutFalseDeaths() {
        assertInvariantsHold(Plan.homes(0), 12);
    }

    /**
     * A host behind NAT must rejoin after an outage. The simulated mesh has eleven hosts, so its list of members does
     * not fit into a datagram and needs a TCP connection.
     */
    @Tag("slow")
    @Test
    void homeReturnsAfterAnOutage() {
        assertInvariantsHold(Plan.nat(107, 12), 12);
    }

    /** Each simulation lasts ten virtual minutes and has 2 to 8 hosts. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {1, 42, 84, 159, 387, 21_300, 28_580, 221_441, 271_567})
    void invariantsHoldInLongRuns(long seed) {
        assertInvariantsHold(Plan.of(seed, 8), 8);
    }

    /** Each simulation lasts ten virtual minutes and has 2 to 50 hosts. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = {140_140, 151_297, 181_345})
    void invariantsHoldInLargeMeshes(long seed) {
        assertInvariantsHold(Plan.of(seed, 50), 50);
    }
}
