package io.onlink.scale;

import io.onlink.feature.encryption.ipsec.EspPolicy;
import io.onlink.feature.encryption.ipsec.EspState;
import io.onlink.feature.encryption.ipsec.FakeEspKernel;
import io.onlink.linux.model.Outer;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** ESP in transport mode with AES-GCM and extended sequence numbers (RFC 4303, RFC 4106), under the policies of a model kernel. */
final class UserEsp {
    private static final int HEADER = 16;
    private static final int KEY = 32;

    final FakeEspKernel kernel = new FakeEspKernel();

    private int sequence;

    /** The packet as it leaves the host; empty if a policy drops it. */
    Optional<IpPacket> send(IpPacket plain) {
        return kernel.send(new EspPolicy.Selector(
                        true, plain.src(), plain.dst(), plain.protocol(), plain.srcPort(), plain.dstPort(), 0))
                .map(packet -> packet.state() == null ? plain : encrypt(plain, packet));
    }

    private IpPacket encrypt(IpPacket plain, FakeEspKernel.Packet keyed) {
        int padding = Math.floorMod(-plain.payload().length - 2, 4);
        ByteBuffer text =
                ByteBuffer.allocate(plain.payload().length + padding + 2).put(plain.payload());
        IntStream.rangeClosed(1, padding).forEach(n -> text.put((byte) n));
        text.put((byte) padding).put((byte) plain.protocol());
        ByteBuffer header = ByteBuffer.allocate(HEADER)
                .putInt(keyed.state().spi())
                .putInt(++sequence)
                .putLong(sequence);
        byte[] sealed = crypt(Cipher.ENCRYPT_MODE, keyed.key(), header.array(), text.array());
        byte[] esp = ByteBuffer.allocate(HEADER + sealed.length)
                .put(header.array())
                .put(sealed)
                .array();
        return new IpPacket(plain.src(), plain.dst(), Outer.ESP.protocol(), esp);
    }

    /** The decrypted packet; empty if there is no state for it. */
    Optional<IpPacket> receive(IpPacket packet) {
        byte[] esp = packet.payload();
        EspState state =
                new EspState(packet.src(), packet.dst(), ByteBuffer.wrap(esp).getInt(), false);
        return kernel.key(state).map(key -> {
            byte[] text = crypt(Cipher.DECRYPT_MODE, key, esp, Arrays.copyOfRange(esp, HEADER, esp.length));
            kernel.receive(new FakeEspKernel.Packet(null, state, key));
            byte[] payload = Arrays.copyOf(text, text.length - 2 - text[text.length - 2]);
            return new IpPacket(packet.src(), packet.dst(), text[text.length - 1], payload);
        });
    }

    private static byte[] crypt(int mode, String key, byte[] header, byte[] input) {
        byte[] material = HexFormat.of().parseHex(key);
        byte[] nonce =
                ByteBuffer.allocate(12).put(material, KEY, 4).put(header, 8, 8).array();
        try {
            Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(mode, new SecretKeySpec(material, 0, KEY, "AES"), new GCMParameterSpec(128, nonce));
            cipher.updateAAD(ByteBuffer.allocate(12)
                    .put(header, 0, 4)
                    .putInt(0)
                    .put(header, 4, 4)
                    .array());
            return cipher.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
