package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.grant.Grants;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A removal or a {@code forget} happens on one side of a partition, and must reach the other side afterwards. */
class NewsTest {
    private ModelMesh mesh;
    private ModelHost first;
    private ModelHost dead;

    static LongStream fiftySeeds() {
        return LongStream.range(0, 50);
    }

    /** Creates a mesh in which one host has died, and the first host is cut off from all others. */
    private void split(long seed, int size) {
        split(new ModelMesh(seed, size, Optional.empty()));
    }

    private void split(ModelMesh whole) {
        mesh = whole;
        first = mesh.hosts.get(0);
        first.look();
        dead = mesh.hosts.get(1 + mesh.random.nextInt(mesh.hosts.size() - 1));
        dead.running = false;
        first.side = 1;
    }

    private void heal() {
        mesh.hosts.forEach(host -> host.side = 0);
        mesh.run(Duration.ofMinutes(2));
    }

    private void removeDeadHost() {
        first.remove(dead, Coordinator.Then.KEEP);
        mesh.run(Duration.ofMinutes(1));
    }

    private List<ModelHost> running() {
        return mesh.hosts.stream().filter(host -> host.running).toList();
    }

    private void assertAllKnowTheRemoval() {
        assertThat(running().stream().filter(host -> !host.hasRemoved(dead)).map(host -> host.name))
                .as("hosts without the removal")
                .isEmpty();
    }

    private void assertSilence() {
        mesh.wire.clear();
        mesh.hosts.forEach(ModelHost::spread);
        mesh.run(Duration.ofMinutes(2));
        assertThat(mesh.wire.size()).as("frames of the idle mesh").isZero();
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("fiftySeeds")
    void removalReachesAllOfAThousandMembers(long seed) {
        removalReachesAll(seed, 1001);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2, 3, 4, 5})
    void removalReachesAllOfFortyMembers(long seed) {
        removalReachesAll(seed, 41);
    }

    /** The seed selects the size of the side that has the removal, and whether a fifth of the frames is lost. */
    private void removalReachesAll(long seed, int size) {
        split(new ModelMesh(seed, size, Optional.empty(), false));
        double share = List.of(0.0, 0.03, 0.5).get((int) (seed % 3));
        mesh.hosts.stream().filter(host -> mesh.random.nextDouble() < share).forEach(host -> host.side = 1);
        mesh.hosts.forEach(ModelHost::look);
        removeDeadHost();
        assertThat(mesh.hosts).noneMatch(host -> host.side == 0 && host.hasRemoved(dead));

        mesh.loss = seed % 2 == 0 ? 0 : 0.2;
        // Each host notices the end of the partition at another time, and ignores the other side until then.
        mesh.hosts.forEach(host -> mesh.after(Duration.ofMillis(mesh.random.nextInt(20_000)), host::look));
        heal();

        assertAllKnowTheRemoval();
        assertSilence();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2})
    void forgetReachesAllAndSparesTheHostsThatRun(long seed) {
        split(seed, 40);
        mesh.run(Duration.ofSeconds(5));
        first.forget();
        mesh.run(Duration.ofMinutes(1));
        assertThat(first.printed()).contains("Forgot 39 hosts on 1 of 1 hosts");

        heal();

        assertThat(running()).noneMatch(host -> host.register().expects(dead.name));
        assertThat(running()).allMatch(host -> host.register().members().size() == 38);
        assertSilence();
    }

    @Test
    void forgottenHostThatReturnsAndDiesAgainIsExpected() {
        split(1, 20);
        mesh.run(Duration.ofSeconds(5));
        first.forget();
        dead.start();
        heal();
        dead.running = false;
        running().forEach(ModelHost::start);
        mesh.run(Duration.ofMinutes(1));

        assertThat(running()).allMatch(host -> host.register().expects(dead.name));
    }

    @Test
    void successorWithTheRemovedNameStaysAMember() {
        split(1, 30);
        mesh.run(Duration.ofSeconds(5));
        removeDeadHost();
        ModelHost successor = mesh.replace(dead);

        heal();

        assertAllKnowTheRemoval();
        assertThat(running())
                .allMatch(host -> host.equals(successor) || host.register().expects(successor.name));
        assertSilence();
    }

    @Test
    void hostsThatDieWithTheNewsAreReplaced() {
        split(1, 40);
        mesh.run(Duration.ofSeconds(5));
        removeDeadHost();
        mesh.drops = frame -> {
            if (mesh.hosts.stream().filter(host -> !host.running).count() < 12
                    && !frame.to().equals(first)) {
                frame.to().running = false;
            }
            return false;
        };

        heal();

        assertAllKnowTheRemoval();
    }

    @Test
    void hostThatNeverAnswersCausesNoLastingTraffic() {
        split(1, 10);
        mesh.run(Duration.ofSeconds(5));
        removeDeadHost();
        ModelHost deaf = running().get(3);
        mesh.drops = frame -> frame.to().equals(deaf);

        heal();

        assertThat(running()).allMatch(host -> host.equals(deaf) || host.hasRemoved(dead));
        assertSilence();
    }

    @Test
    void removalWithoutTheAuthorityIsNotPassedOn() {
        mesh = new ModelMesh(1, 10, Optional.of(Grants.of("ours").authority()));
        store(mesh.hosts.get(0), 0, 1);

        heal();

        assertThat(mesh.hosts.subList(1, 10)).allMatch(host -> stored(host).isEmpty());
        assertSilence();
    }

    @Test
    void outdatedListDisplacesNoNewerRemoval() {
        mesh = new ModelMesh(1, 6, Optional.empty());
        store(mesh.hosts.get(0), 0, Exclusions.MAX_REMOVALS);
        mesh.hosts.subList(1, 6).forEach(host -> store(host, 100, 100 + Exclusions.MAX_REMOVALS));
        List<Removal> newest = stored(mesh.hosts.get(1));

        heal();

        assertThat(mesh.hosts).allMatch(host -> stored(host).equals(newest));
        assertSilence();
    }

    @Test
    void moreRemovalsThanAHostKeepsDoNotCircle() {
        mesh = new ModelMesh(1, 8, Optional.empty());
        for (int i = 0; i < mesh.hosts.size(); i++) {
            store(mesh.hosts.get(i), 1000 * i, 1000 * i + 100);
        }
        mesh.drops = frame -> {
            assertThat(mesh.wire.size()).as("frames").isLessThan(5000);
            return false;
        };

        mesh.run(Duration.ofSeconds(10));

        assertSilence();
    }

    private static List<Removal> stored(ModelHost host) {
        return host.hosts().exclusions.removals();
    }

    /** Gives the host the removals with the numbers from {@code from} to just below {@code to}. */
    private void store(ModelHost host, int from, int to) {
        IntStream.range(from, to)
                .mapToObj(number -> KnownNode.parse("old-" + number + " 192.0.2.1 - NO 0"))
                .forEach(node -> host.hosts().exclusions.add(new Removal(node, KnownNode.NONE), mesh.now()));
    }
}
