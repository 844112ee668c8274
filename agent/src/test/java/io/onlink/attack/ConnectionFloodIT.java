package io.onlink.attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** This test opens TCP connections to an agent as fast as possible while a new member joins. */
@Tag("netns")
@Timeout(600)
class ConnectionFloodIT {
    @TempDir
    private Path work;

    @Test
    void newMemberJoinsDuringConnectionFlood() throws Exception {
        try (AttackedMesh mesh = new AttackedMesh(work)) {
            mesh.watch();
            flood(mesh);
        }
    }

    private static void flood(AttackedMesh mesh) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Integer> flood = NamespaceThread.start(
                mesh.net.ns(AttackedMesh.ATTACKER), () -> openConnectionsUntil(done, new ArrayDeque<>()));
        await().atMost(AttackedMesh.SOON).until(() -> mesh.refused("connection") > 100);
        mesh.assertUnchanged();
        long start = System.nanoTime();
        mesh.agents[AttackedMesh.JOINER] = mesh.start(AttackedMesh.JOINER);
        mesh.net.awaitRoutes(1, mesh.net.routesTo(2, AttackedMesh.JOINER));
        mesh.net.awaitRoutes(AttackedMesh.JOINER, mesh.net.routesTo(1, 2));
        long joined = System.nanoTime() - start;
        done.set(true);
        System.out.printf(
                "measured flood: %d connections, a member joined meanwhile in %d ms%n",
                flood.get(), joined / 1_000_000);
        await().untilAsserted(() ->
                assertThat(mesh.metric(1, "onlink_members{state=\"alive\"}")).isEqualTo(2));
    }

    /**
     * Opens TCP connections to the agent on host 1 until {@code done} is set, and keeps the latest 200 open. Returns
     * how many connections were opened.
     */
    private static int openConnectionsUntil(AtomicBoolean done, ArrayDeque<Socket> open) throws IOException {
        int opened = 0;
        while (!done.get()) {
            try {
                open.add(StreamAttackIT.connect());
                opened++;
            } catch (SocketException | SocketTimeoutException refused) {
                assertThat(done.get() || opened > 0)
                        .as("at least one connection was accepted")
                        .isTrue();
            }
            if (open.size() > 200) {
                open.remove().close();
            }
        }
        for (Socket socket : open) {
            socket.close();
        }
        return opened;
    }
}
