package io.onlink.lab;

import io.onlink.Commands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The hosts of the packet matrix: members a, b and c and the stranger x on one bridge, the workload w behind a's bridge and
 * p in a's private network. All forward packets and none filters by reverse path, which is the worst case. All listen.
 */
final class MatrixHosts {
    static final Map<String, String> OUTER =
            Map.of("a", "10.99.0.1", "b", "10.99.0.2", "c", "10.99.0.3", "x", "10.99.0.66");

    private static final List<String> ALL = List.of("a", "b", "c", "x", "w", "p");

    private final String prefix;
    private final Set<String> received = new ConcurrentSkipListSet<>();

    MatrixHosts(String prefix) {
        this.prefix = prefix;
    }

    /** The namespace of a host. */
    String of(String host) {
        return prefix + host;
    }

    /** Runs a command on a host and returns its output. A process inherits the namespace of the thread that starts it. */
    String on(String host, String command) {
        return inside(host, () -> run(command.split(" ", -1)));
    }

    /** Starts a command on a host and does not wait for its end. */
    Process start(String host, String command) {
        return inside(
                host,
                () -> new ProcessBuilder(command.split(" ", -1))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start());
    }

    private <T> T inside(String host, Callable<T> body) {
        try {
            return Wire.in(of(host), body);
        } catch (Exception e) {
            throw new IllegalStateException("on host " + host, e);
        }
    }

    private void sysctl(String host, String name, String value) {
        inside(host, () -> Files.writeString(Path.of("/proc/sys/net/ipv4", name), value));
    }

    /** Runs a command to its end and returns its output; fails if the command fails. */
    private static String run(String... command) {
        return Commands.output("", command);
    }

    void make() throws Exception {
        run("ip", "netns", "add", of("u"));
        on("u", "ip link add br0 type bridge");
        on("u", "ip link set br0 up");
        for (String host : ALL) {
            run("ip", "netns", "add", of(host));
            on(host, "ip link set lo up");
            for (String which : List.of("all", "default")) {
                sysctl(host, "conf/" + which + "/rp_filter", "0");
            }
            sysctl(host, "ip_forward", "1");
            if (OUTER.containsKey(host)) {
                on(host, "ip link add eth0 type veth peer name port-" + host + " netns " + of("u"));
                on("u", "ip link set port-" + host + " master br0 up");
                on(host, "ip addr add " + OUTER.get(host) + "/24 dev eth0");
                on(host, "ip link set eth0 up");
            }
        }
        on("a", "ip link add mybr0 type bridge");
        on("a", "ip addr add 10.42.1.1/24 dev mybr0");
        on("a", "ip link set mybr0 up");
        on("w", "ip link add eth0 type veth peer name port-w netns " + of("a"));
        on("a", "ip link set port-w master mybr0 up");
        on("a", "ip link add eth1 type veth peer name eth0 netns " + of("p"));
        on("a", "ip addr add 192.168.50.1/24 dev eth1");
        on("a", "ip link set eth1 up");
        address("w", "10.42.1.2/24", "10.42.1.1");
        address("p", "192.168.50.2/24", "192.168.50.1");
        on("b", "ip addr add 10.42.2.1/32 dev lo");
        on("c", "ip addr add 10.42.3.1/32 dev lo");
        for (String host : ALL) {
            Wire.in(of(host), () -> listen(new DatagramSocket(Packets.PORT)));
        }
    }

    private void address(String host, String address, String gateway) {
        on(host, "ip addr add " + address + " dev eth0");
        on(host, "ip link set eth0 up");
        on(host, "ip route add default via " + gateway);
    }

    /** Makes the tunnel and the routes of a member as its agent would. */
    void tunnel(String host) {
        on(host, "ip link set tunl0 up");
        for (String other : List.of("a", "b", "c")) {
            if (!other.equals(host)) {
                String subnet = "10.42." + (other.charAt(0) - 'a' + 1) + ".0/24";
                on(host, "ip route replace " + subnet + " via " + OUTER.get(other) + " dev tunl0 onlink");
            }
        }
    }

    private Thread listen(DatagramSocket socket) {
        Thread listener = new Thread(() -> {
            byte[] octets = new byte[2048];
            while (!socket.isClosed()) {
                DatagramPacket packet = new DatagramPacket(octets, octets.length);
                try {
                    socket.receive(packet);
                } catch (IOException e) {
                    socket.close();
                    throw new UncheckedIOException(e);
                }
                received.add(new String(octets, 0, packet.getLength(), StandardCharsets.UTF_8));
            }
        });
        listener.setDaemon(true);
        listener.start();
        return listener;
    }

    /** The texts of all packets that arrived on any host since {@link #forget}. */
    Set<String> received() {
        return Set.copyOf(received);
    }

    /** Adds texts as if their packets had arrived. */
    void remember(Set<String> names) {
        received.addAll(names);
    }

    void forget() {
        received.clear();
    }

    /** The number of packets that a host has decapsulated. */
    long decapsulated(String host) {
        String devices = inside(host, () -> Files.readString(Path.of("/proc/thread-self/net/dev")));
        return Long.parseLong(devices.replaceAll("(?s).*\\btunl0: *\\d+ +(\\d+) .*", "$1"));
    }
}
