package io.onlink.feature.access;

import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.awaitility.Awaitility.await;

import io.onlink.linux.Namespace;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.OwnedTable;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A machine that can send with any source to the calling thread's network namespace, where its link has a given name. */
final class Outside implements AutoCloseable {
    /** It counts the packets that have passed the access rules, and drops them. */
    private static final String OBSERVER = """
            table inet seen {
                counter passed {}
                chain after {
                    type filter hook prerouting priority -140
                    ip6 daddr ff00::/8 accept
                    counter name passed drop
                }
            }
            """;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();

    Outside(String link) throws Exception {
        Path host = Path.of("/proc/thread-self").toRealPath().resolve("ns/net");
        Namespace.inside(() -> there(() -> {
            Files.writeString(Path.of("/proc/sys/net/ipv4/ip_nonlocal_bind"), "1");
            Files.writeString(Path.of("/proc/sys/net/ipv6/ip_nonlocal_bind"), "1");
            // Without ARP, a link sends to its own hardware address.
            return feed("ip -batch -", """
                    address flush dev tunl1
                    link add out up arp off address 02:00:00:00:00:01 type veth peer name %s address 02:00:00:00:00:01 netns %s
                    route add 0.0.0.0/0 dev out
                    route add ::/0 dev out
                    """.formatted(link, host));
        }));
        run("ip link set " + link + " up arp off");
        there(() -> run("ip link show out"));
    }

    <T> T there(Callable<T> task) throws Exception {
        return thread.submit(task).get(30, TimeUnit.SECONDS);
    }

    /** Sends the first packet of a flow, as {@link Policies#flow} reads it. Returns whether it has passed the access rules. */
    boolean passes(String text) throws Exception {
        try (NetlinkConnection connection = OwnedTable.connect()) {
            NftReader seen = new NftReader(connection, NftUapi.NFPROTO_INET, "seen", true);
            if (!seen.exists()) {
                feed("nft -f -", OBSERVER);
            }
            Map<String, Long> passed = seen.counters();
            long denied = AccessTable.denied();
            there(() -> send(Policies.flow(text)));
            await(text)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() ->
                            AccessTable.denied() > denied || !seen.counters().equals(passed));
            return !seen.counters().equals(passed);
        }
    }

    private static String send(Flow flow) throws Exception {
        InetSocketAddress from = new InetSocketAddress(flow.source().toString(), 0);
        InetSocketAddress to =
                new InetSocketAddress(flow.destination().toString(), flow.port().first());
        run("ip route add local " + flow.source() + " dev lo");
        switch (flow.port().protocol()) {
            case TCP -> {
                try (SocketChannel socket = SocketChannel.open()) {
                    socket.bind(from).configureBlocking(false);
                    socket.connect(to);
                }
            }
            case UDP -> {
                try (DatagramSocket socket = new DatagramSocket(from)) {
                    socket.send(new DatagramPacket(new byte[1], 1, to));
                }
            }
            default -> feed("sh", "ping -c 1 -W 0.01 -I " + flow.source() + " " + flow.destination() + "; test $? = 1");
        }
        return run("ip route del local " + flow.source() + " dev lo");
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
