package io.onlink.core.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.crypto.SealedPacket;
import org.junit.jupiter.api.Test;

class FrameCodecTest {
    @Test
    void decodesWhatItEncodes() throws MalformedGossipException {
        for (byte[] payload :
                new byte[][] {{}, {1, 2, 3}, new byte[FrameCodec.MAX_FRAME - SealedPacket.OVERHEAD - 1]}) {
            Frame decoded = FrameCodec.decode(FrameCodec.encode(Frame.oneWay(FrameType.MEMBERSHIP, payload)));
            assertThat(decoded.type()).isEqualTo(FrameType.MEMBERSHIP);
            assertThat(decoded.payload()).isEqualTo(payload);
        }
    }

    @Test
    void rejectsEmptyFramesAndUnknownTypes() {
        assertThatThrownBy(() -> FrameCodec.decode(new byte[0])).hasMessage("is empty");
        for (int type = -128; type < 128; type++) {
            byte[] text = {(byte) type, 1, 2};
            if (type < FrameType.MEMBERSHIP.code || type > FrameType.ADVICE.code) {
                assertThatThrownBy(() -> FrameCodec.decode(text)).hasMessage("has unknown type " + type);
            }
        }
    }

    @Test
    void rejectsFramesThatAreTooLong() {
        Frame large = Frame.oneWay(FrameType.MEMBERSHIP, new byte[FrameCodec.MAX_FRAME]);
        assertThatThrownBy(() -> FrameCodec.encode(large)).hasMessageContaining("exceeds the maximum of 1048576");
    }
}
