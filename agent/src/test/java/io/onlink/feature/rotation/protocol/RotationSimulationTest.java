package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.crypto.MeshKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This test rotates keys and removes hosts, also concurrently, while hosts crash, the network splits and disks fill.
 * {@code -Drotation.seeds=2000} runs more simulations.
 */
class RotationSimulationTest {
    private final Set<ModelHost> removed = new HashSet<>();
    private final Set<List<Object>> retired = new HashSet<>();
    private final Set<ModelHost> named = new HashSet<>();
    private ModelMesh mesh;
    private SplittableRandom random;

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("rotation.seeds", 40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void onlyNamedHostsAreLockedOut(long seed) {
        mesh = new ModelMesh(seed, 3 + (int) (seed % 5), Optional.empty());
        random = mesh.random.split();
        mesh.check = this::check;
        mesh.loss = random.nextBoolean() ? 0 : 0.15;
        boolean forces = seed % 2 == 0;
        for (int round = 0; round < 5; round++) {
            for (int commands = 1 + random.nextInt(2); commands > 0; commands--) {
                mesh.after(Duration.ofMillis(random.nextInt(300)), () -> command(forces && random.nextBoolean()));
            }
            // The injected faults start within 700 ms, because a key rotation takes about half a second.
            for (int faults = random.nextInt(3); faults > 0; faults--) {
                mesh.after(Duration.ofMillis(random.nextInt(700)), this::fault);
            }
            mesh.run(Duration.ofSeconds(random.nextInt(2, 40)));
        }
        mesh.loss = 0;
        mesh.run(Duration.ofMinutes(2));

        List<ModelHost> members =
                mesh.hosts.stream().filter(host -> !isNamed(host)).toList();
        if (!forces) {
            assertThat(mesh.hosts)
                    .filteredOn(host -> !members.contains(host))
                    .as(this::story)
                    .isSubsetOf(removed);
        }
        if (!members.isEmpty()) {
            finish(members);
        }
    }

    /** Runs one more key rotation, and checks that all members then share a single key, which no removed host has. */
    private void finish(List<ModelHost> members) {
        ModelHost last = members.get(0);
        int before = last.printed().length();
        last.rotate(true);
        mesh.run(Duration.ofMinutes(1));

        String printed = last.printed().substring(before);
        assertThat(printed).as(this::story).contains("The mesh key is now");
        assertThat(last.keyring().keys()).hasSize(1);
        assertThat(members)
                .as(this::story)
                .allMatch(host -> host.keyring().keys().equals(last.keyring().keys()));
        assertThat(mesh.hosts).as(this::story).noneMatch(host -> last.hasRemoved(host) && host.understands(last));
    }

    private ModelHost any() {
        return mesh.hosts.get(random.nextInt(mesh.hosts.size()));
    }

    private void command(boolean force) {
        ModelHost host = any();
        ModelHost other = any();
        if (!host.running || removed.contains(host)) {
            return;
        } else if (random.nextInt(4) > 0 || host.equals(other)) {
            host.rotate(force);
        } else {
            removed.add(other);
            host.remove(
                    other,
                    force
                            ? Coordinator.Then.FORCE
                            : random.nextBoolean() ? Coordinator.Then.ROTATE : Coordinator.Then.KEEP);
        }
    }

    private void fault() {
        ModelHost host = any();
        Duration time = Duration.ofMillis(random.nextInt(30_000));
        switch (random.nextInt(3)) {
            case 0 -> {
                host.running = false;
                mesh.after(time, host::start);
            }
            case 1 -> {
                mesh.hosts.forEach(one -> one.side = random.nextInt(2));
                mesh.after(time, () -> mesh.hosts.forEach(one -> one.side = 0));
            }
            default -> {
                host.disk.full = true;
                mesh.after(time, () -> host.disk.full = false);
            }
        }
    }

    /**
     * Returns whether a command has removed {@code host}, or has reported it as "left behind", which means that a key
     * rotation went on without it.
     */
    private boolean isNamed(ModelHost host) {
        return removed.contains(host)
                || mesh.hosts.stream()
                        .anyMatch(one ->
                                one.printed().matches("(?s).*are left behind:\n(  [^\n]*\n)*  " + host.name + ": .*"));
    }

    /**
     * Checks two rules that must always hold, even after an interrupted command. Any two hosts can decrypt each other's
     * gossip, unless a command has removed one of them or reported it as left behind on the old key. No host uses a key
     * that it has retired.
     */
    private void check() {
        for (ModelHost host : mesh.hosts) {
            for (ModelHost other : mesh.hosts) {
                if (!host.understands(other) && !named.contains(host) && !named.contains(other)) {
                    mesh.hosts.stream().filter(this::isNamed).forEach(named::add);
                    assertThat(named).as(this::story).containsAnyOf(host, other);
                }
            }
            host.stored().retired(host.file).forEach(key -> retired.add(List.of(host, key)));
            for (MeshKey key : host.keyring().keys()) {
                assertThat(retired.contains(List.of(host, key.fingerprint())))
                        .as(this::story)
                        .isFalse();
            }
        }
    }

    private String story() {
        return mesh.hosts.stream().map(host -> host + "\n" + host.printed()).collect(Collectors.joining("\n"));
    }
}
