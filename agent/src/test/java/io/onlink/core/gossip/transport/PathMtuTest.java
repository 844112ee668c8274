package io.onlink.core.gossip.transport;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A router connects two members over a path with an MTU of 1000, and sends no ICMP errors. The path is therefore a path
 * MTU black hole (RFC 2923 section 2.1).
 */
@Tag("netns")
class PathMtuTest {
    private static final int PORT = 5114;

    private final List<Integer> received = new CopyOnWriteArrayList<>();

    /** Returns a file path by which other processes can enter the calling thread's network namespace. */
    private static String namespace() throws IOException {
        return "/proc/" + Files.readSymbolicLink(Path.of("/proc/thread-self")) + "/ns/net";
    }

    /** Connects the calling thread's network namespace to the namespace at the path {@code router} with a veth pair. */
    private static void connect(String router, int network, int mtu) throws Exception {
        run("ip link add eth0 type veth peer name to" + network + " netns " + router);
        run("ip address add 10.9." + network + ".2/24 dev eth0");
        run("ip link set eth0 up");
        String there = "nsenter --net=" + router + " ip ";
        run(there + "address add 10.9." + network + ".1/24 dev to" + network);
        run(there + "link set to" + network + " mtu " + mtu + " up");
        run("ip route add default via 10.9." + network + ".1");
    }

    private static Transport open(int network, Transport.Inbox inbox) throws MembershipException {
        Ipv4 ip = Ipv4.parse("10.9." + network + ".2");
        List<Prefix> subnets = List.of(Prefix.parse("10.42." + network + ".0/24"));
        Advertisement self =
                Advertisements.of(new NodeName("n" + network), 100 + network, 1, ip, PORT, subnets, network, "0.9.0");
        GossipSettings settings =
                new GossipSettings(ip, PORT, List.of(), self, Node.KEYRING, List.of(), Optional.empty());
        Transport transport = new Transport(settings, new GossipStats(), inbox);
        transport.open();
        return transport;
    }

    @Test
    void longMessagesArriveOverASmallMtu() throws Exception {
        inside(() -> {
            String router = namespace();
            run("sysctl -qw net.ipv4.ip_forward=1");
            run("nft add table ip silent");
            run("nft add chain ip silent out { type filter hook output priority 0 ; }");
            run("nft add rule ip silent out icmp type destination-unreachable drop");
            inside(() -> {
                connect(router, 2, 1000);
                Transport second = open(2, frame -> received.add(frame.payload().length));
                try {
                    inside(() -> sendAll(router));
                } finally {
                    second.close();
                }
            });
        });
    }

    private void sendAll(String router) throws Exception {
        connect(router, 1, 1500);
        Transport first = open(1, frame -> {});
        try {
            for (int bytes : new int[] {100, 1300, 50_000}) {
                first.send(
                        new Contact(Ipv4.parse("10.9.2.2"), PORT, 102),
                        Frame.oneWay(FrameType.MEMBERSHIP, new byte[bytes]),
                        error -> {});
                await().until(() -> received.contains(bytes));
            }
            assertThat(received).containsExactly(100, 1300, 50_000);
        } finally {
            first.close();
        }
    }
}
