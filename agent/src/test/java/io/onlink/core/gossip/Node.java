package io.onlink.core.gossip;

import io.onlink.base.config.Seed;
import io.onlink.base.crypto.BadKeyFile;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.transport.GossipCounters;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.liveness.SignOfLife;
import io.onlink.core.liveness.TunnelQuestions;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Reachability;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A member on a loopback address, and what it has reported. */
public final class Node implements AutoCloseable, Membership.Listener {
    public static final Keyring KEYRING = newKeyring();

    public final Advertisement self;
    public final GossipSockets sockets;
    public final GossipDriver membership;
    public final List<String> probes = new CopyOnWriteArrayList<>();
    final List<Advertisement> confirmed = new CopyOnWriteArrayList<>();

    public final List<MembershipSnapshot> reports = new CopyOnWriteArrayList<>();
    public final Set<String> threads = ConcurrentHashMap.newKeySet();
    public volatile MembershipSnapshot gossip = MembershipSnapshot.NONE;

    public Node(Advertisement self, String... seeds) {
        this(self, new NoRejoinStore(), seeds);
    }

    /** A member with addresses from a previous run. */
    Node(Advertisement self, RejoinStore store, String... seeds) {
        this.self = self;
        GossipSettings settings = settings(self, seeds);
        this.sockets = new GossipSockets(settings);
        this.membership = new GossipDriver(settings, sockets, store, this, new SecureRandom());
    }

    /** Settings with the mesh key. Seeds are {@code host:port}. */
    public static GossipSettings settings(Advertisement self, String... seeds) {
        return PlainSettings.of(
                self.nodeIp(),
                self.gossipPort(),
                Arrays.stream(seeds).map(Seed::parse).toList(),
                self,
                KEYRING);
    }

    /** All packets and connections rejected. */
    public static long rejected(GossipCounters counters) {
        return counters.refused().values().stream().mapToLong(Long::longValue).sum();
    }

    /** A keyring with a new key, read from a key file. */
    public static Keyring newKeyring() {
        try {
            Path file = Files.createTempFile("onlink", ".key");
            Files.writeString(file, MeshKey.newText(new SecureRandom()) + "\n");
            Keyring keyring = new KeyFile(file, null).read();
            Files.delete(file);
            return keyring;
        } catch (IOException | BadKeyFile e) {
            throw new IllegalStateException(e);
        }
    }

    public static Node started(Advertisement self, String... seeds) throws MembershipException {
        Node node = new Node(self, seeds);
        node.membership.start();
        return node;
    }

    /** For n = 1: name n1, address 127.0.1.1, subnet 10.42.1.0/24. */
    public static Advertisement claim(int n, long boot, long generation, int port) {
        return Advertisements.of(
                new NodeName("n" + n),
                boot,
                generation,
                Ipv4.parse("127.0.1." + n),
                port,
                List.of(Prefix.parse("10.42." + n + ".0/24")),
                n,
                "0.9.0");
    }

    public static String seed(int n, int port) {
        return "127.0.1." + n + ":" + port;
    }

    /** A port that no socket of this host uses. */
    public static int freePort() {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The members that are alive, as {@code name address [subnets]}. */
    public List<String> members() {
        return gossip.alive().stream()
                .map(peer -> peer.name() + " " + peer.nodeIp() + " " + peer.subnets())
                .toList();
    }

    public List<String> names() {
        return gossip.alive().stream().map(peer -> peer.name().text()).toList();
    }

    @Override
    public void gossip(MembershipSnapshot snapshot, long eventAt) {
        threads.add(Thread.currentThread().getName());
        gossip = snapshot;
        reports.add(snapshot);
    }

    public void askHost(Advertisement peer) {
        new SignOfLife(sockets, membership.hearing(), TunnelQuestions.NONE)
                .ask(peer, answer -> answered(peer.name(), peer.boot(), answer));
    }

    private void answered(NodeName name, long boot, Reachability answer) {
        threads.add(Thread.currentThread().getName());
        probes.add(name + " " + boot + " " + answer.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void confirmed(Advertisement claim) {
        confirmed.add(claim);
    }

    @Override
    public void close() {
        membership.close();
    }
}
