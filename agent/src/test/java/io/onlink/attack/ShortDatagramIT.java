package io.onlink.attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * This test sends an agent UDP datagrams that hold only a length field with a large value. A receiver that trusted the
 * field would allocate that much memory.
 */
@Tag("netns")
@Timeout(600)
class ShortDatagramIT {
    private static final int DATAGRAMS = 1000;

    @TempDir
    private Path work;

    @Test
    void datagramWithOnlyALengthIsRejected() throws Exception {
        try (AttackedMesh mesh = new AttackedMesh(work)) {
            mesh.watch();
            long refused = mesh.refused("size");
            // The kernel drops datagrams while the agent gets no CPU time, so the test may need several bursts.
            await().until(() -> {
                int replies = mesh.attack(() -> {
                    try (AttackerSocket attacker = new AttackerSocket()) {
                        for (int i = 0; i < DATAGRAMS; i++) {
                            int length = i % 2 == 0 ? 0x7fffffff : 100 << 20;
                            attacker.send(ByteBuffer.allocate(4).putInt(length).array());
                            attacker.receive();
                        }
                        return attacker.replies();
                    }
                });
                assertThat(replies).isZero();
                return mesh.refused("size") - refused > DATAGRAMS / 2;
            });
            mesh.assertUnchanged();
        }
    }
}
