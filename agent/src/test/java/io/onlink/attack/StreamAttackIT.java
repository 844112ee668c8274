package io.onlink.attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * These tests open TCP connections to an agent's gossip port that are silent, slow, or carry invalid or replayed
 * packets. The agent must close these connections without an answer.
 */
@Tag("netns")
@Timeout(600)
class StreamAttackIT {
    private static final Duration DEADLINE = Duration.ofSeconds(9);

    @TempDir
    private Path work;

    private AttackedMesh mesh;

    @BeforeEach
    void start() throws Exception {
        mesh = new AttackedMesh(work);
        mesh.watch();
    }

    @AfterEach
    void end() {
        mesh.close();
    }

    static Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.setSoTimeout(20);
        socket.connect(AttackerSocket.TARGET, 2000);
        return socket;
    }

    /** Returns whether the agent has closed the connection. Fails if the agent has sent a byte. */
    private static boolean closed(Socket socket) throws IOException {
        try {
            assertThat(socket.getInputStream().read()).as("answer").isEqualTo(-1);
            return true;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (SocketException reset) {
            return true;
        }
    }

    private static void awaitClosed(Socket... sockets) {
        await().atMost(DEADLINE).until(() -> {
            for (Socket socket : sockets) {
                if (!closed(socket)) {
                    return false;
                }
            }
            return true;
        });
    }

    @Test
    void foreignConnectionsAreClosedWithoutAnswer() throws Exception {
        closesSilentAndSlowConnections();
        closesConnectionsWithInvalidPackets();
        mesh.assertUnchanged();
    }

    private void closesSilentAndSlowConnections() throws Exception {
        mesh.attack(() -> {
            try (Socket silent = connect();
                    Socket half = connect();
                    Socket slow = connect()) {
                half.shutdownOutput();
                slow.getOutputStream().write(new byte[] {0, 0, 4, 0});
                await().atMost(DEADLINE).until(() -> {
                    try {
                        slow.getOutputStream().write(1);
                    } catch (SocketException gone) {
                        return true;
                    }
                    return closed(slow);
                });
                awaitClosed(silent, half);
            }
            return null;
        });
        await().untilAsserted(() -> assertThat(mesh.refused("connection")).isGreaterThanOrEqualTo(2));
    }

    private void closesConnectionsWithInvalidPackets() throws Exception {
        List<byte[]> frames = new ArrayList<>();
        for (int length : new int[] {-1, 0, 44, 1401, 1 << 20, 0x7fffffff}) {
            frames.add(ByteBuffer.allocate(4).putInt(length).array());
        }
        for (PacketCapture.Packet recorded : mesh.capture.between(2, 1)) {
            byte[] packet = recorded.bytes();
            frames.add(ByteBuffer.allocate(4 + packet.length)
                    .putInt(packet.length)
                    .put(packet)
                    .array());
        }
        long before = mesh.refused("size", "replay");
        mesh.attack(() -> {
            for (byte[] frame : frames) {
                try (Socket socket = connect()) {
                    socket.getOutputStream().write(frame);
                    awaitClosed(socket);
                }
            }
            return null;
        });
        await().untilAsserted(() ->
                assertThat(mesh.refused("size", "replay") - before).isGreaterThanOrEqualTo(frames.size()));
    }
}
