package io.onlink.attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.core.gossip.transport.GarbageSender;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * In this test, a host that has the mesh's shared key sends an agent random bytes and forged gossip messages inside
 * correctly encrypted packets.
 */
@Tag("netns")
@Timeout(600)
class MemberGarbageIT {
    @TempDir
    private Path work;

    @Test
    void garbageFromAMemberIsRejected() throws Exception {
        try (AttackedMesh mesh = new AttackedMesh(work)) {
            Path texts = Files.createDirectory(work.resolve("texts"));
            int n = 0;
            for (Map.Entry<String, byte[]> message :
                    ForgedMessages.all(mesh.messages(2, 1).get(0).boot()).entrySet()) {
                Files.write(texts.resolve(String.format("%03d", n++)), message.getValue());
            }
            mesh.watch();
            mesh.net.start(AttackedMesh.ATTACKER, GarbageSender.command(mesh.net.key(), texts));
            mesh.net.awaitLog(AttackedMesh.ATTACKER, "finished");
            await().untilAsserted(() -> assertThat(mesh.refused("content")).isGreaterThan(1000));
            System.out.println("measured content refused: " + mesh.refused("content"));
            mesh.assertRoutesUnchanged();
        }
    }
}
