package io.onlink.core.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemTest {
    private static final Problem TO_B = Code.NO_TUNNEL.error("no packet").about("b");
    private static final Problem TO_C = Code.NO_TUNNEL.error("no packet").about("c");

    @Test
    void causeHidesSymptomsOfItsPeerOnly() {
        Problem esp = Code.NOT_ENCRYPTED.error("no ESP").about("b");
        assertThat(Problem.causesAmong(List.of(TO_B, TO_C, esp))).containsExactly(esp, TO_C);
    }

    @Test
    void causeOnThisHostHidesSymptomsOfAllPeers() {
        Problem rule = Code.FIREWALL_INPUT.error("a rule");
        assertThat(Problem.causesAmong(List.of(TO_B, TO_C, rule))).containsExactly(rule);
    }

    @Test
    void onlyARuleThatDropsGossipExplainsASilentSeed() {
        Problem seed = Code.NO_SEED.error("no answer");
        Problem esp = Code.FIREWALL_INPUT.error("a rule drops ESP");
        Problem gossip = Code.FIREWALL_GOSSIP.error("a rule drops gossip");
        assertThat(Problem.causesAmong(List.of(seed, esp))).containsExactly(esp, seed);
        assertThat(Problem.causesAmong(List.of(seed, gossip))).containsExactly(gossip);
        assertThat(gossip.code().label()).isEqualTo("firewall_input");
    }

    @Test
    void noteHidesNothingAndComesLast() {
        Problem rule = Code.FIREWALL_INPUT.note("a rule");
        assertThat(Problem.causesAmong(List.of(rule, TO_B))).containsExactly(TO_B, rule);
    }

    @Test
    void problemReachesAnotherProcessUnchanged() {
        Problem problem = Code.WORKLOAD.note("a\tb\nc").about("b").run("run", "ip route");
        assertThat(Problem.decode(problem.encode().lines().findFirst().orElseThrow()))
                .contains(problem);
        assertThat(Problem.decode("OF_A_LATER_VERSION\tfalse\t\ttext\t\t")).isEmpty();
        assertThat(Problem.decode("not found")).isEmpty();
    }

    @Test
    void namesStayOneWordInACommand() {
        assertThat(Problem.word("filter_INPUT")).isEqualTo("filter_INPUT");
        assertThat(Problem.word("a'$(b)")).isEqualTo("'a'\\''$(b)'");
    }
}
