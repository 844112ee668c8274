package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ClaimPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeStateFileTest {
    private static final NodeName NAME = new NodeName("b");
    private static final List<Prefix> SUBNETS = List.of(Prefix.parse("10.42.1.0/24"), Prefix.parse("10.42.7.0/24"));
    private static final Prefix IPV6 = Prefix.parse("fd42:1::/64");

    @TempDir
    Path directory;

    private Path file() {
        return directory.resolve("generation");
    }

    @Test
    void everyRunGetsTheNextGeneration() throws IOException {
        Path deep = directory.resolve("lib/onlink");
        assertThat(run(deep)).isEqualTo(1);
        assertThat(run(deep)).isEqualTo(2);
        assertThat(deep.resolve("generation")).hasContent("2\n");
        assertThat(deep.resolve("generation.new")).doesNotExist();
    }

    @Test
    void leaveResetsSeniorityButNotGeneration() {
        NodeStateFile state = new NodeStateFile(directory, NAME);
        state.keep(41, 7, SUBNETS);
        assertThat(state.seniority(SUBNETS)).isEqualTo(7);
        state.surrender();
        assertThat(new NodeStateFile(directory, NAME).seniority(SUBNETS)).isZero();
        assertThat(new NodeStateFile(directory, NAME).nextGeneration()).isEqualTo(42);
    }

    @Test
    void surrenderLastsUntilTheNextClaim() {
        NodeStateFile state = new NodeStateFile(directory, NAME);
        assertThat(state.hasSurrendered()).isFalse();
        state.surrender();
        state.keep(2, 0, List.of());
        assertThat(state.hasSurrendered()).isTrue();
        state.keep(3, 0, SUBNETS);
        assertThat(state.hasSurrendered()).isFalse();
    }

    /** With {@code subnet: auto}, a host looks for its subnet again. */
    @Test
    void subnetsOfTheLastClaimAreKnown() throws IOException {
        NodeStateFile state = new NodeStateFile(directory, NAME);
        assertThat(state.subnets()).isEmpty();
        state.keep(1, 7, SUBNETS);
        state.keep(2, 0, List.of());
        assertThat(state.subnets()).isEqualTo(SUBNETS);
        assertThat(state.seniority(SUBNETS)).isEqualTo(7);
        assertThat(new NodeStateFile(directory, new NodeName("clone")).subnets())
                .isEmpty();
        Files.writeString(directory.resolve("seniority"), "7 10.42.1.1/24 " + NAME + "\n");
        assertThat(state.subnets()).isEmpty();
        state.surrender();
        assertThat(state.subnets()).isEmpty();
    }

    @Test
    void generationMayBeEditedByHand() throws IOException {
        Files.writeString(file(), "  41 \n\n");
        assertThat(run(directory)).isEqualTo(42);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "-5",
                "1e3",
                "1 2",
                "99999999999999999999",
                "4611686018427387905",
                "111111111111111111111111111111111"
            })
    void invalidGenerationIsReplaced(String text) throws IOException {
        Files.writeString(file(), text);
        assertThat(run(directory)).isEqualTo(1);
        assertThat(file()).hasContent("1\n");
    }

    @Test
    void highestGenerationDoesNotOverflow() throws IOException {
        new NodeStateFile(directory, NAME).keep(ClaimPolicy.MAX_COUNT, ClaimPolicy.MAX_COUNT, SUBNETS);
        assertThat(new NodeStateFile(directory, NAME).nextGeneration()).isEqualTo(ClaimPolicy.MAX_COUNT);
        assertThat(new NodeStateFile(directory, NAME).seniority(SUBNETS)).isEqualTo(ClaimPolicy.MAX_COUNT);
    }

    @Test
    void partialFileOfACrashIsIgnored() throws IOException {
        Files.writeString(file(), "7\n");
        Files.writeString(directory.resolve("generation.new"), "");
        assertThat(run(directory)).isEqualTo(8);
    }

    @Test
    void agentStartsWithoutAStateDirectory() throws IOException {
        Path blocked = Files.writeString(directory.resolve("file"), "").resolve("under");
        assertThat(run(blocked)).isEqualTo(1);
    }

    @Test
    void directoryInPlaceOfTheFileIsIgnored() throws IOException {
        Files.createDirectories(file().resolve("inside"));
        assertThat(run(directory)).isEqualTo(1);
    }

    /** What an agent does with the files when it starts. */
    private static long run(Path directory) {
        NodeStateFile state = new NodeStateFile(directory, NAME);
        long generation = state.nextGeneration();
        state.keep(generation, 0, SUBNETS);
        return generation;
    }

    @Test
    void seniorityBelongsToExactlyTheseSubnets() {
        NodeStateFile state = new NodeStateFile(directory, NAME);
        state.keep(1, 5, SUBNETS);
        assertThat(state.seniority(SUBNETS)).isEqualTo(5);
        assertThat(state.seniority(SUBNETS.subList(0, 1))).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "-1 10.42.1.0/24,10.42.7.0/24", "99999999999999999999 10.42.1.0/24,10.42.7.0/24"})
    void invalidSeniorityIsIgnored(String text) throws IOException {
        Files.writeString(directory.resolve("seniority"), text);
        assertThat(new NodeStateFile(directory, NAME).seniority(SUBNETS)).isZero();
    }

    @Test
    void ipv6LeavesTheReleasedFileAsItWas() {
        NodeStateFile state = new NodeStateFile(directory, NAME);
        List<Prefix> both = List.of(SUBNETS.get(0), IPV6);
        state.keep(1, 7, both);
        assertThat(directory.resolve("seniority")).hasContent("7 10.42.1.0/24 b");
        assertThat(state.seniority(both)).isEqualTo(7);
        state.keep(2, 7, SUBNETS.subList(0, 1));
        assertThat(state.seniority(both)).isZero();
    }

    @Test
    void ipv6OnlyClaimKeepsItsRank() throws IOException {
        NodeStateFile state = new NodeStateFile(directory, NAME);
        state.keep(1, 7, List.of(IPV6));
        assertThat(state.seniority(List.of(IPV6))).isEqualTo(7);
        Files.delete(directory.resolve("seniority"));
        assertThat(state.subnets()).isEmpty();
    }
}
