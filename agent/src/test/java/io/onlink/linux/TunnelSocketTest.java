package io.onlink.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which errors of a real socket reach the prober. */
@Tag("netns")
class TunnelSocketTest implements TunnelSocket.Listener {
    private final List<String> reports = new ArrayList<>();

    @Test
    void smallMtuOfOwnLinkIsNoPathMtu() throws Exception {
        Namespace.inside(() -> {
            Namespace.run("ip route add 10.42.2.0/24 dev tunl1");
            Namespace.run("ip link set tunl1 mtu 1400");
            Ipv4 self = Ipv4.parse("10.42.1.0");
            try (TunnelSocket socket = TunnelSocket.open(new TunnelSocket.Place("", self, 5116), 1452)) {
                socket.send(Ipv4.parse("10.42.2.0"), 5116, new byte[1], 1452);
                socket.send(self, 9, new byte[1], 1);
                await().pollInSameThread().untilAsserted(() -> {
                    socket.receive(this);
                    assertThat(reports).containsExactly("10.42.1.0 refuses port 9");
                });
            }
        });
    }

    /** The first error comes from this host, which is not the destination of that packet. */
    @Test
    void onlyTheFirewallOfTheDestinationIsASignOfLife() throws Exception {
        Namespace.inside(() -> {
            Namespace.run("ip route add 10.42.2.0/24 dev tunl1");
            Namespace.run("iptables -A OUTPUT -d 10.42.2.0 -j REJECT --reject-with icmp-admin-prohibited");
            Namespace.run("iptables -A INPUT -p udp -j REJECT --reject-with icmp-admin-prohibited");
            Ipv4 self = Ipv4.parse("10.42.1.0");
            try (TunnelSocket socket = TunnelSocket.open(new TunnelSocket.Place("", self, 5116), 1452)) {
                socket.send(Ipv4.parse("10.42.2.0"), 9, new byte[1], 1);
                socket.receive(this);
                socket.send(self, 9, new byte[1], 1);
                await().pollInSameThread().untilAsserted(() -> {
                    socket.receive(this);
                    assertThat(reports).containsExactly("10.42.1.0 rejects port 9");
                });
            }
        });
    }

    @Override
    public void rejected(Ip to, int port) {
        reports.add(to + " rejects port " + port);
    }

    @Override
    public void datagram(Ip from, byte[] head, int length) {
        reports.add("datagram from " + from);
    }

    @Override
    public void refused(Ip to, int port) {
        reports.add(to + " refuses port " + port);
    }

    @Override
    public void tooBig(Ip to, int mtu) {
        reports.add(to + " takes " + mtu + " bytes");
    }
}
