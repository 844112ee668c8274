package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Sockets;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
    private final ConnectionLimits limits = new ConnectionLimits();

    private static InetAddress host(int n) {
        return Sockets.address(new Ipv4(0x0a000000 + n), 1).getAddress();
    }

    private static Channel channel() {
        return new EmbeddedChannel();
    }

    /** Adds the maximum number of pending connections, from eight unknown addresses. */
    private List<Channel> fill() {
        List<Channel> pending = new ArrayList<>();
        for (int i = 0; i < ConnectionLimits.MAX_PENDING; i++) {
            Channel channel = channel();
            assertThat(limits.addPending(channel, host(i % 8), false)).isEmpty();
            pending.add(channel);
        }
        return pending;
    }

    @Test
    void floodDoesNotCloseConnectionsFromMembers() {
        List<Channel> pending = fill();
        Channel member = channel();
        assertThat(limits.addPending(member, host(100), true)).containsExactly(pending.get(0));
        for (int i = 0; i < 10_000; i++) {
            assertThat(limits.addPending(channel(), host(200 + i), false))
                    .hasSize(1)
                    .doesNotContain(member);
        }
        assertThat(limits.addMember(member, 7)).isEmpty();
    }

    @Test
    void membersTakePrecedenceOverUnknownAddresses() {
        List<Channel> members = new ArrayList<>();
        for (int i = 0; i < ConnectionLimits.MAX_PENDING; i++) {
            Channel channel = channel();
            assertThat(limits.addPending(channel, host(i), true)).isEmpty();
            members.add(channel);
        }
        Channel stranger = channel();
        assertThat(limits.addPending(stranger, host(100), false)).containsExactly(stranger);
        assertThat(limits.addPending(channel(), host(101), true)).containsExactly(members.get(0));
    }

    @Test
    void oldestIncompletePacketIsDroppedFirst() {
        List<Channel> slow = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Channel channel = channel();
            slow.add(channel);
            assertThat(limits.setIncomplete(channel, 1 << 19)).isEmpty();
            assertThat(limits.setIncomplete(channel, 1 << 20)).isEmpty();
        }
        Channel late = channel();
        assertThat(limits.setIncomplete(late, 100)).containsExactly(slow.get(0));
        assertThat(limits.setIncomplete(late, 1 << 20)).isEmpty();
        assertThat(limits.setIncomplete(slow.get(1), (1 << 20) + 1)).containsExactly(slow.get(1));
        limits.remove(slow.get(2));
        assertThat(limits.setIncomplete(slow.get(3), 0)).as("complete").isEmpty();
        assertThat(limits.setIncomplete(late, ConnectionLimits.MAX_INCOMPLETE_BYTES))
                .isEmpty();
    }

    @Test
    void ninthConnectionFromAnAddressReplacesTheFirst() {
        List<Channel> same = new ArrayList<>();
        for (int i = 0; i < ConnectionLimits.MAX_PENDING_PER_ADDRESS; i++) {
            Channel channel = channel();
            assertThat(limits.addPending(channel, host(1), true)).isEmpty();
            same.add(channel);
        }
        assertThat(limits.addPending(channel(), host(1), true)).containsExactly(same.get(0));
        assertThat(limits.addPending(channel(), host(2), false)).isEmpty();
    }
}
