package io.onlink.feature.nat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a member tells a new host that is behind NAT. It fits into one datagram.
 *
 * <pre>
 * flags (1) | number of neighbours (1) | for each: address (4), port (2) | the obstacle in UTF-8
 * </pre>
 *
 * <p>Flag 1 is {@code taken}, and flag 2 is {@code usesWireGuard}.
 *
 * @param taken whether another host has the new host's placeholder
 * @param usesWireGuard whether the member has its WireGuard port open
 * @param neighbours private addresses of hosts behind shared NAT, at most {@value #MAX_NEIGHBOURS}. One may be on the
 * new host's LAN
 * @param obstacle a text for the user that says why no host behind shared NAT can join; empty if one can
 */
public record NatAdvice(boolean taken, boolean usesWireGuard, List<Contact> neighbours, String obstacle) {
    public static final int MAX_NEIGHBOURS = 16;

    private static final int MAX_TEXT_BYTES = 900;
    private static final int CONTACT_BYTES = 6;

    public byte[] encode() {
        byte[] text = obstacle.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(text.length, MAX_TEXT_BYTES);
        ByteBuffer out = ByteBuffer.allocate(2 + CONTACT_BYTES * neighbours.size() + length)
                .put((byte) ((taken ? 1 : 0) | (usesWireGuard ? 2 : 0)))
                .put((byte) neighbours.size());
        neighbours.forEach(one -> out.putInt(one.ip().bits()).putShort((short) one.port()));
        return out.put(text, 0, length).array();
    }

    /** Decodes an advice, or returns empty if it is malformed. Leaves out neighbours without a private address. */
    public static Optional<NatAdvice> decode(byte[] bytes) {
        if (bytes.length < 2
                || bytes[1] < 0
                || bytes[1] > MAX_NEIGHBOURS
                || bytes.length < 2 + CONTACT_BYTES * bytes[1]) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(2);
        List<Contact> neighbours = new ArrayList<>();
        for (int i = 0; i < bytes[1]; i++) {
            neighbours.add(new Contact(new Ipv4(in.getInt()), Short.toUnsignedInt(in.getShort()), 0));
        }
        neighbours.removeIf(one -> !one.ip().isPrivate() || one.port() == 0);
        String text =
                new String(bytes, in.position(), Math.min(in.remaining(), MAX_TEXT_BYTES), StandardCharsets.UTF_8);
        return Optional.of(new NatAdvice((bytes[0] & 1) != 0, (bytes[0] & 2) != 0, neighbours, text));
    }
}
