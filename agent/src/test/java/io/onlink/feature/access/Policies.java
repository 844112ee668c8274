package io.onlink.feature.access;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.Hops;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Settings, peers and flows of the host db-1, for tests. */
public final class Policies {
    public static final List<Prefix> SUBNETS = Stream.of("10.42.1.0/24", "10.42.11.0/24", "fd42:1::/64")
            .map(Prefix::parse)
            .toList();

    public static final List<Peer> PEERS = List.of(
            peer("web-1", 2, "10.42.2.0/24", "fd42:2::/64").withLanRoutes(List.of(Prefix.parse("192.168.2.0/24"))),
            peer("web-2", 3, "10.42.3.0/25", "fd42:3::/80"),
            peer("ops", 4, "10.42.4.0/24", "fd42:4::/64"),
            peer("guest", 5, "10.42.5.0/24", "fd42:5::/64"));

    private Policies() {}

    /** The words have the form KEY=VALUE. */
    public static Config config(String words) throws ConfigException {
        return new ConfigReader()
                .read(
                        Stream.of(words.strip().split("\\s+"))
                                .map(word -> "--" + word)
                                .toList(),
                        Map.of(
                                "ONLINK_CONFIG",
                                "/dev/null",
                                "ONLINK_NODE_NAME",
                                "db-1",
                                "ONLINK_SUBNET",
                                Prefix.joined(SUBNETS),
                                "ONLINK_OVERLAY_CIDR",
                                "10.42.0.0/16,fd42::/16",
                                "ONLINK_BRIDGE",
                                "mybr0",
                                "ONLINK_TUNNEL",
                                "mesh0",
                                "ONLINK_LAN",
                                "192.168.75.0/24,fd75::/64",
                                "ONLINK_ACCEPT_LANS",
                                "192.168.0.0/16",
                                "ONLINK_ACCESS",
                                "enforce"));
    }

    static AccessPolicy policy(String words) throws ConfigException {
        return new AccessPolicy(config(words), SUBNETS);
    }

    /** Its node IP is 192.0.2.NUMBER. */
    public static Peer peer(String name, int number, String... subnets) {
        return new Peer(
                new NodeName(name),
                Ipv4.parse("192.0.2." + number),
                Stream.of(subnets).map(Prefix::parse).toList());
    }

    /** Reads SOURCE DESTINATION PORT. */
    public static Flow flow(String text) {
        String[] words = text.strip().split(" +", -1);
        return new Flow(Ip.parse(words[0]), Ip.parse(words[1]), AccessRule.Ports.parse(words[2]));
    }

    static Plan plan(List<Peer> peers, Route... leftovers) {
        return Hops.plan(new PeerView(peers, List.of())).keeping(List.of(leftovers));
    }

    static void pass(Protection access, Plan plan) throws KernelException {
        access.ensure(plan);
        access.widen(plan);
        access.narrow(plan);
    }

    /** Writes the table in the calling thread's network namespace. */
    public static void install(Config config, List<Peer> peers) throws KernelException {
        try (AccessReconciler access = new AccessReconciler(new AccessPolicy(config, config.subnets()), () -> {})) {
            access.start();
            pass(access, plan(peers));
        }
    }
}
