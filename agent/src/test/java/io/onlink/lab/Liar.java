package io.onlink.lab;

import io.onlink.base.config.Seed;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.NoRejoinStore;
import io.onlink.core.gossip.PlainSettings;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/** A member that advertises whatever it is told to. Runs until it is killed. */
final class Liar {
    private Liar() {}

    /** The command that starts it with this key file and address, on a host that can reach 172.31.7.1. */
    static String[] command(Path keyFile, String listen, String name, String nodeIp, String... subnets) {
        return Netns.java(
                Liar.class,
                Stream.concat(Stream.of(keyFile.toString(), listen, name, nodeIp), Stream.of(subnets))
                        .toArray(String[]::new));
    }

    public static void main(String[] args) throws Exception {
        List<Prefix> subnets =
                Arrays.stream(args).skip(4).map(Prefix::parse).sorted().toList();
        Advertisement lie = Advertisements.of(
                new NodeName(args[2]), args[2].hashCode() | 1, 1, Ipv4.parse(args[3]), 5114, subnets, 0, "liar");
        GossipSettings gossip = PlainSettings.of(
                Ipv4.parse(args[1]),
                5114,
                List.of(Seed.parse("172.31.7.1")),
                lie,
                new KeyFile(Path.of(args[0]), null).read());
        try (GossipDriver membership = new GossipDriver(
                gossip, new GossipSockets(gossip), new NoRejoinStore(), new Deaf(), new SecureRandom())) {
            membership.start();
            new CountDownLatch(1).await();
        }
    }

    private static final class Deaf implements Membership.Listener {
        @Override
        public void gossip(MembershipSnapshot snapshot, long eventAt) {}
    }
}
