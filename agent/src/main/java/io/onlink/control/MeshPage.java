package io.onlink.control;

import io.onlink.config.Config;
import io.onlink.config.Config.Effective;
import io.onlink.config.Seed;
import io.onlink.config.Setting;
import io.onlink.inet.Ipv4;
import io.onlink.mesh.Peer;
import io.onlink.status.NodeStatus;
import io.onlink.status.PeerStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code onlink invite} needs to know: the settings that all hosts of the mesh share, as {@code KEY=VALUE} lines. */
public final class MeshPage {
    /** Enough to join while three of them are down. */
    private static final int MAX_SEEDS = 4;

    private static final int MAX_NAMED_SEEDS = 16;

    /** Sent if they are set. The others belong to one host, or have defaults that suit every host. */
    private static final Set<Setting> SHARED = EnumSet.of(
            Setting.OVERLAY_CIDR,
            Setting.MIN_PREFIX_LENGTH,
            Setting.GOSSIP_PORT,
            Setting.BRIDGE,
            Setting.INSECURE,
            Setting.MASQUERADE,
            Setting.MTU,
            Setting.ACCEPT_LANS,
            Setting.ENCRYPT,
            Setting.DIRECT,
            Setting.UDP,
            Setting.WIREGUARD,
            Setting.RELAY,
            Setting.LINKS,
            Setting.MODE,
            Setting.KEY,
            Setting.TTL,
            Setting.TOS,
            Setting.PMTUDISC);

    private MeshPage() {}

    /** Without the contents of the files: the command reads them. */
    public static String text(Config config, NodeStatus status) {
        List<String> lines = new ArrayList<>();
        String port = config.gossipPort() == Seed.DEFAULT_PORT ? "" : ":" + config.gossipPort();
        // A host inside a LAN of the mesh reaches only its gateways at first.
        Stream<Ipv4> live = status.peers().stream()
                .filter(peer -> peer.lost().isEmpty())
                .map(PeerStatus::peer)
                .sorted(Comparator.comparing(peer -> peer.lanRoutes().isEmpty()))
                .map(Peer::nodeIp);
        Stream<String> members = Stream.of(
                        config.publicIp().stream(), Stream.of(status.self().nodeIp()), live)
                .flatMap(addresses -> addresses)
                .limit(MAX_SEEDS)
                .map(address -> address + port);
        // Names and long-lived seeds outlast these members.
        Stream<String> named = config.seeds().stream()
                .filter(seed -> !seed.host().equals("localhost") && !seed.host().startsWith("127."))
                .map(seed -> seed.port() == Seed.DEFAULT_PORT ? seed.host() : seed.toString())
                .limit(MAX_NAMED_SEEDS);
        Stream.concat(members, named).distinct().forEach(seed -> add(lines, Setting.SEED, seed));
        for (Effective line : config.effective()) {
            // Subnets of one size, but not one subnet.
            boolean shared = SHARED.contains(line.setting())
                    || (line.setting() == Setting.SUBNET && line.value().contains("auto/"));
            if (shared && !line.isDefault()) {
                for (String value : line.value().split(",", -1)) {
                    add(lines, line.setting(), value);
                }
            }
        }
        config.sharedHttp().ifPresent(listen -> add(lines, Setting.HTTP, listen));
        // Only false is sent: join sets true by itself, and version 0.2.0 does not know these settings.
        Stream.of(Setting.OVERLAY_UNREACHABLE, Setting.FORWARD_RULES, Setting.ACCEPT_KEYS)
                .filter(setting -> config.isSet(setting) && config.text(setting).equals("false"))
                .forEach(setting -> add(lines, setting, false));
        if (!config.insecure()) {
            add(lines, Setting.KEY_FILE, config.keyFile());
        }
        config.authority().ifPresent(file -> add(lines, Setting.AUTHORITY, file));
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    private static void add(List<String> lines, Setting setting, Object value) {
        lines.add(setting.key() + "=" + value);
    }
}
