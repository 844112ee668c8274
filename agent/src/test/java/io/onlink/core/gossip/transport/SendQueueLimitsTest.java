package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameCodec;
import org.junit.jupiter.api.Test;

class SendQueueLimitsTest {
    private static final int MAX_LENGTH = FrameCodec.MAX_FRAME - SendQueueLimits.OVERHEAD;

    private final SendQueueLimits limits = new SendQueueLimits();

    private static Contact peer(int n) {
        return new Contact(new Ipv4(0x0a000000 + n), 5114, n);
    }

    @Test
    void limitsEachPeerAndAllTogether() {
        assertThat(limits.add(peer(1), MAX_LENGTH)).isTrue();
        assertThat(limits.add(peer(1), MAX_LENGTH)).isTrue();
        assertThat(limits.add(peer(1), 0)).isFalse();
        assertThat(limits.add(peer(2), MAX_LENGTH)).isTrue();
        assertThat(limits.add(peer(3), MAX_LENGTH)).isTrue();
        assertThat(limits.add(peer(4), 0)).isFalse();
        limits.remove(peer(1), MAX_LENGTH);
        assertThat(limits.add(peer(4), MAX_LENGTH)).isTrue();
    }

    @Test
    void countsTheMemoryOfShortMessages() {
        int added = 0;
        while (limits.add(peer(added), 0)) {
            added++;
        }
        assertThat(added).isEqualTo(SendQueueLimits.MAX_BYTES / SendQueueLimits.OVERHEAD);
        for (int i = 0; i < added; i++) {
            limits.remove(peer(i), 0);
        }
        assertThat(limits.add(peer(1), MAX_LENGTH)).isTrue();
    }
}
