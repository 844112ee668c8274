package io.onlink.feature.encryption.xfrm;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.encryption.ipsec.EspKey;
import io.onlink.feature.encryption.ipsec.EspPolicy;
import io.onlink.feature.encryption.ipsec.EspState;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads {@code struct xfrm_usersa_info}.
 *
 * <p>States never expire in the kernel, because that would stop traffic while an agent is down.
 */
final class StateMessage {
    // Size of the structure, and offsets in it.
    private static final int BYTES = 224;
    private static final int DST = 56;
    private static final int SPI = 72;
    private static final int SRC = 80;
    private static final int BYTE_COUNT = 160;
    private static final int ADD_TIME = 176;
    private static final int REQID = 208;
    private static final int MODE = 214;

    private static final String ALGORITHM = "rfc4106(gcm(aes))";
    private static final int NAME_BYTES = 64;
    private static final int ICV_BITS = 128;

    /** In packets; the kernel's maximum. Senders with many processors and queues reorder a lot. */
    private static final int REPLAY_WINDOW = 4096;

    private StateMessage() {}

    static void add(MessageWriter out, EspState state, EspKey key) {
        out.start(XfrmUapi.XFRM_MSG_NEWSA, 0);
        // ESP does not authenticate the outer source. The selector keeps a peer from using its key with another's node
        // IP.
        Ipv4 src = state.tunnel() ? Ipv4.ANY : state.src();
        Ipv4 dst = state.tunnel() ? Ipv4.ANY : state.dst();
        Structs.selector(out, new EspPolicy.Selector(false, src, dst, 0, 0, 0, 0));
        Structs.id(out, state);
        Structs.address(out, state.src());
        Structs.unlimitedLifetime(out);
        Structs.zeros(out, 16); // stats, seq
        out.u32(Structs.REQID);
        Structs.family(out, Structs.mode(state), 0);
        out.bytes(XfrmUapi.XFRM_STATE_ESN, 0, 0, 0).u32(0);

        out.bytes(XfrmUapi.XFRMA_ALG_AEAD, aead(key.material()));
        // struct xfrm_replay_state_esn without its bitmap: bmp_len, four halves of sequence numbers, replay_window
        out.header(XfrmUapi.XFRMA_REPLAY_ESN_VAL, 24).u32(REPLAY_WINDOW / Integer.SIZE);
        Structs.zeros(out, 16);
        out.u32(REPLAY_WINDOW);
    }

    /** {@code struct xfrm_algo_aead}. */
    private static byte[] aead(byte[] key) {
        return ByteBuffer.allocate(NAME_BYTES + 2 * Integer.BYTES + key.length)
                .order(ByteOrder.nativeOrder())
                .put(Arrays.copyOf(ALGORITHM.getBytes(StandardCharsets.US_ASCII), NAME_BYTES))
                .putInt(key.length * Byte.SIZE)
                .putInt(ICV_BITS)
                .put(key)
                .array();
    }

    /** {@code struct xfrm_usersa_id}. The type is XFRM_MSG_GETSA or XFRM_MSG_DELSA. */
    static void name(MessageWriter out, int type, EspState state) {
        Structs.address(out.start(type, 0), state.dst());
        Structs.family(out.be32(state.spi()), XfrmUapi.IPPROTO_ESP, 0);
    }

    /** Null for a state of another program, and for the keyless one that the kernel creates when a state is missing. */
    static Map.@Nullable Entry<EspState, EspState.Usage> decode(MessageReader in) throws NetlinkException {
        AttributeReader attributes = in.attributes(BYTES);
        boolean hasKey = false;
        while (attributes.next()) {
            hasKey |= attributes.type() == XfrmUapi.XFRMA_ALG_AEAD;
        }
        if (!hasKey || in.u32(REQID) != Structs.REQID) {
            return null;
        }
        return Map.entry(
                new EspState(
                        new Ipv4(Structs.be32(in, SRC)),
                        new Ipv4(Structs.be32(in, DST)),
                        Structs.be32(in, SPI),
                        in.u8(MODE) == XfrmUapi.XFRM_MODE_TUNNEL),
                new EspState.Usage(Structs.u64(in, BYTE_COUNT), Structs.u64(in, ADD_TIME)));
    }
}
