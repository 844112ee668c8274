package io.onlink.control;

import io.onlink.base.config.Config;
import io.onlink.base.config.Config.Effective;
import io.onlink.base.config.Defaults;
import io.onlink.base.config.Scope;
import io.onlink.base.config.Seed;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells {@code onlink invite} what a new host needs: seeds that are alive now, and the settings that all hosts share. Only the
 * running agent knows both. Each line has the form {@code KEY=VALUE}.
 */
public final class InvitationPage {
    /** Enough to join while three of them are down. */
    private static final int MAX_SEEDS = 4;

    private static final int MAX_NAMED_SEEDS = 16;

    private InvitationPage() {}

    /**
     * Without the contents of the files: the command reads them.
     *
     * @param publicIps by node IP, for hosts whose gossip is reached at another address
     */
    public static String text(Config config, NodeStatus status, Map<Ipv4, Ipv4> publicIps) {
        List<String> lines = new ArrayList<>();
        seeds(config, status, publicIps).forEach(seed -> add(lines, Setting.SEED, seed));
        lines.addAll(shared(config));
        if (!config.insecure()) {
            add(lines, Setting.KEY_FILE, config.keyFile());
        }
        config.authority().ifPresent(file -> add(lines, Setting.AUTHORITY, file));
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    /** The settings that an invitation passes on, without seeds and files. */
    public static List<String> shared(Config config) {
        List<String> lines = new ArrayList<>();
        for (Effective line : config.effective()) {
            // Subnets of one size, but not one subnet.
            boolean shared = config.sharedRules().contains(line.setting())
                    || line.setting().is(Scope.INVITED)
                    || (line.setting() == Setting.SUBNET && line.value().contains("auto/"));
            // The defaults of the new host follow its own subnet, which may be of another kind than this host's.
            // The range around a fixed subnet is not the mesh's, so no host may choose a subnet there.
            boolean follows = (line.setting() == Setting.OVERLAY_CIDR
                            && (config.hasChosenOverlay() || config.overlay().equals(List.of(Defaults.OVERLAY))))
                    || line.setting() == Setting.WIREGUARD
                    || (line.setting() == Setting.BRIDGE && config.bridge().isPresent());
            // An agent of 0.8.0 refuses the word auto, and a newer agent has it anyway.
            boolean implied = line.setting() == Setting.ENCRYPT && config.encrypt() == Config.Encrypt.AUTO;
            if (shared && !implied && (follows || !line.isDefault())) {
                for (String value : line.value().split(",", -1)) {
                    add(lines, line.setting(), value);
                }
            }
        }
        config.sharedHttp()
                .filter(any -> !config.httpForMembers())
                .ifPresent(listen -> add(lines, Setting.HTTP, listen));
        return lines;
    }

    /** Live, lasting hosts, this one first; then the DNS names among its seeds, which outlast those hosts. */
    private static Stream<String> seeds(Config config, NodeStatus status, Map<Ipv4, Ipv4> publicIps) {
        Map<Ipv4, Ipv4> gossipIps = new HashMap<>(publicIps);
        config.bind()
                .filter(Ipv4::isUnicast)
                .ifPresent(own -> gossipIps.putIfAbsent(status.self().nodeIp(), own));
        Map<Ipv4, Seed> configured = new HashMap<>();
        config.seeds().forEach(seed -> seed.address().ifPresent(address -> configured.put(address, seed)));
        // A host inside a LAN of the mesh reaches only its gateways at first.
        List<Peer> live = status.peers().stream()
                .filter(peer -> peer.silence().isEmpty())
                .map(PeerStatus::peer)
                .filter(peer -> !peer.features().contains(Feature.BEHIND_SHARED_NAT))
                .sorted(Comparator.comparing((Peer peer) -> peer.lanRoutes().isEmpty())
                        .thenComparing(peer -> !configured.containsKey(peer.nodeIp())))
                .toList();
        List<Peer> lasting = live.stream()
                .filter(peer -> !peer.features().contains(Feature.EPHEMERAL))
                .toList();
        boolean noneLasts = (config.ephemeral() || config.sharedNat()) && lasting.isEmpty();
        Stream<Seed> members = Stream.concat(
                        Stream.of(status.self().nodeIp())
                                .filter(own -> !config.sharedNat() && (noneLasts || !config.ephemeral())),
                        (noneLasts ? live : lasting).stream().map(Peer::nodeIp))
                .limit(MAX_SEEDS)
                .flatMap(address -> Stream.of(gossipIps.getOrDefault(address, address), address))
                .map(address -> configured.getOrDefault(address, new Seed(address.toString(), config.gossipPort())));
        Stream<Seed> named = config.seeds().stream()
                .filter(seed -> (seed.address().isEmpty() || (config.sharedNat() && live.isEmpty()))
                        && !seed.host().equals("localhost"))
                .limit(MAX_NAMED_SEEDS);
        return Stream.concat(members, named)
                .distinct()
                .map(seed -> seed.port() == Seed.DEFAULT_PORT ? seed.host() : seed.toString());
    }

    private static void add(List<String> lines, Setting setting, Object value) {
        lines.add(setting.key() + "=" + value);
    }
}
