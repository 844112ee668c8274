package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Host c stays a member of gossip, but gets no orders for a while. */
class SlowHostTest {
    private final ModelMesh mesh = new ModelMesh(1, 4, Optional.empty());
    private final ModelHost a = mesh.hosts.get(0);
    private final ModelHost c = mesh.hosts.get(2);

    private String runWithPause(String command, int seconds) {
        mesh.drops = frame ->
                frame.to().equals(c) && mesh.now() < Duration.ofSeconds(seconds).toNanos();
        if (command.equals("remove")) {
            a.remove(mesh.hosts.get(3), Coordinator.Then.ROTATE);
        } else {
            a.rotate(command.equals("force"));
        }
        mesh.run(Duration.ofMinutes(2));
        return a.printed();
    }

    @ParameterizedTest
    @CsvSource({"rotate, 5", "rotate, 35", "force, 35", "remove, 35"})
    void slowHostGetsTheKey(String command, int seconds) {
        assertThat(runWithPause(command, seconds))
                .contains("The mesh key is now")
                .doesNotContain("left behind");
        assertThat(c.keyring().keys()).isEqualTo(a.keyring().keys()).isNotEqualTo(mesh.firstKey.keys());
    }

    @ParameterizedTest
    @ValueSource(strings = {"rotate", "remove"})
    void adviceForAHostThatGossipHearsIsToTryAgain(String command) {
        assertThat(runWithPause(command, 1000))
                .contains("Gossip still hears c, so try again.")
                .doesNotContain("--force");
    }
}
