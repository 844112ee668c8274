package io.onlink.linux.netlink;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NetlinkCountsTest {
    @Test
    void eachMessageOfBatchIsCountedByType() {
        ByteBuffer batch = ByteBuffer.allocate(256);
        MessageWriter writer = new MessageWriter(batch);
        writer.start(Uapi.RTM_NEWROUTE, 0).u32(1);
        writer.start(Uapi.RTM_NEWROUTE, 0);
        writer.start(Uapi.RTM_DELROUTE, 0).text(1, "longer");
        writer.start(Uapi.NLMSG_NOOP, 0);
        writer.start(Uapi.RTM_NEWROUTE, 0);
        int sent = writer.length();
        writer.start(Uapi.RTM_NEWROUTE, 0); // as left by an earlier, longer batch

        NetlinkCounts counts = new NetlinkCounts();
        counts.sent(batch, sent);

        assertThat(counts.requests()).isEqualTo(Map.of("newroute", 3L, "delroute", 1L, "other", 1L));
    }
}
