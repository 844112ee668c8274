package io.onlink.attack;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.crypto.PacketSink;
import io.onlink.base.crypto.RejectReason;
import io.onlink.base.crypto.Session;
import io.onlink.base.crypto.SessionCallback;
import io.onlink.base.crypto.Sessions;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Creates packets like a member, but with a key that is not the mesh key. */
final class ForeignKeySender {
    private static final InetSocketAddress SENDER = new InetSocketAddress("172.31.7.2", 5114);

    private final Sessions sessions;
    private final List<Session> opened = new ArrayList<>();
    private final List<byte[]> handshake = new ArrayList<>();

    /** Takes the boot ids to use for sender and receiver. Opens a session with a simulated receiver. */
    ForeignKeySender(long from, long to) {
        Keyring keys = Keyring.of(List.of(MeshKey.parse(MeshKey.newText(new SecureRandom()))));
        ArrayDeque<Runnable> inFlight = new ArrayDeque<>();
        Sessions[] both = new Sessions[2];
        both[0] = sessions(keys, from, SENDER, packet -> {
            handshake.add(packet.clone());
            inFlight.add(() -> both[1].datagram(packet, packet.length, SENDER, 1));
        });
        both[1] = sessions(
                keys,
                to,
                AttackerSocket.TARGET,
                packet -> inFlight.add(() -> both[0].datagram(packet, packet.length, AttackerSocket.TARGET, 1)));
        sessions = both[0];
        sessions.reach(AttackerSocket.TARGET, 0, 1, new SessionCallback() {
            @Override
            public void ready(Session session) {
                opened.add(session);
            }

            @Override
            public void failed(String reason) {
                throw new AssertionError(reason);
            }
        });
        while (!inFlight.isEmpty()) {
            inFlight.remove().run();
        }
    }

    private static Sessions sessions(Keyring keys, long boot, InetSocketAddress at, Consumer<byte[]> network) {
        PacketSink sink = new PacketSink() {
            @Override
            public void datagram(InetSocketAddress to, byte[] packet) {
                network.accept(packet);
            }

            @Override
            public void message(Session from, byte[] text) {}

            @Override
            public void refused(RejectReason why, InetSocketAddress source, int keyId) {
                throw new AssertionError(why);
            }

            @Override
            public void opened(Session session) {}
        };
        return new Sessions(new Sessions.Self(boot, at, false), keys, sink, new SecureRandom(), 0);
    }

    /** The packets of the handshake. */
    List<byte[]> handshake() {
        return handshake;
    }

    byte[] seal(byte[] text) {
        return sessions.seal(opened.get(0), text);
    }

    /** A copy of the packet with the id of another key. */
    static byte[] withKeyId(byte[] packet, int keyId) {
        return ByteBuffer.wrap(packet.clone()).putInt(1, keyId).array();
    }
}
