package io.onlink.cli.setup;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.LiveStatus;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Problem;
import io.onlink.feature.access.LockOut;
import io.onlink.feature.access.Senders;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.lan.Lans;
import io.onlink.feature.subnet.SubnetPool;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the reasons why {@code onlink set} should refuse a change. Settings change on one host at a time, so a valid value can
 * still cut this host off from its peers, or take the network from its workloads.
 */
record Risks(Config before, Config after, Optional<Authority> authority) {

    /** Peers, seed lists or the kernel depend on these. */
    private static final Set<Setting> INTERRUPTING = EnumSet.of(
            Setting.NODE_NAME,
            Setting.GOSSIP_PORT,
            Setting.TUNNEL,
            Setting.INSECURE,
            Setting.KEY_FILE,
            Setting.RUN_DIR,
            Setting.STATE_DIR);

    /**
     * What this host knows about the mesh.
     *
     * @param off the lasting hosts that have lost their routes without a leave
     * @param carriers the names of those in use, and "relaying" if this host is a relay
     * @param hasAgent whether this host's agent runs
     */
    record Mesh(
            List<Prefix> ownSubnets,
            List<Advertisement> peers,
            List<NodeName> off,
            Set<String> carriers,
            boolean hasAgent) {
        /** The state files are there without an agent too. A running one writes them up to five seconds late. */
        static Mesh read(Config config) {
            List<Advertisement> peers = PeerCacheFile.read(config.stateDir());
            Set<NodeName> present = peers.stream().map(Advertisement::name).collect(Collectors.toSet());
            AgentClient agent = AgentClient.at(config.location());
            ListFile<KnownNode> nodes = ListFile.nodes(StateDirectory.of(config.stateDir()));
            return new Mesh(
                    new NodeStateFile(config.stateDir(), new NodeName(config.nodeName())).subnets(),
                    peers,
                    nodes.last().stream()
                            .map(KnownNode::name)
                            .filter(name -> !present.contains(name))
                            .toList(),
                    agent.liveStatus().carriers(),
                    agent.isRunning());
        }

        boolean isAlone() {
            return peers.isEmpty() && off.isEmpty() && carriers.isEmpty();
        }

        List<NodeName> names(Predicate<Advertisement> which) {
            return peers.stream().filter(which).map(Advertisement::name).toList();
        }
    }

    /** The risks that no change on another host removes. */
    List<Risk> certain(Mesh mesh) {
        List<Risk> risks = new ArrayList<>();
        List<Prefix> lost = mesh.ownSubnets.stream()
                .filter(subnet -> !covers(subnetsAfter(mesh.ownSubnets), List.of(subnet)))
                .toList();
        add(
                risks,
                Risk.Kind.WORKLOADS,
                !lost.isEmpty(),
                "this host would lose " + Prefix.joined(lost) + "; stop the workloads that use it first");
        add(
                risks,
                Risk.Kind.WORKLOADS,
                before.bridge().isPresent() && changes(Setting.BRIDGE),
                "workloads on " + before.text(Setting.BRIDGE)
                        + " would lose their network; stop them first, and delete that bridge afterwards");
        add(
                risks,
                Risk.Kind.WORKLOADS,
                before.masquerade() && !after.masquerade(),
                "workloads would lose their connections to the outside; give that network a route to the mesh first");
        add(
                risks,
                Risk.Kind.PEERS,
                (before.forwardRules() && !after.forwardRules())
                        || (before.forwardRulesAlways() && !after.forwardRulesAlways()),
                "a FORWARD policy of DROP would stop the mesh; add your own rules first");
        add(
                risks,
                Risk.Kind.PEERS,
                changes(Setting.BIND) && !after.bind().orElse(Ipv4.ANY).equals(Ipv4.ANY),
                "gossip would listen at " + after.text(Setting.BIND)
                        + " only; check first that this host has that address, and that peers reach it");
        if (mesh.isAlone()) {
            return risks;
        }
        INTERRUPTING.stream()
                .filter(this::changes)
                .forEach(setting -> risks.add(Risk.Kind.PEERS.of("a change of " + setting.key()
                        + " can cut this host off from its peers; there is no safe order")));
        add(
                risks,
                Risk.Kind.PEERS,
                movesAddress(mesh),
                "some peers would send to another address of this host; check first that they reach it");
        add(
                risks,
                Risk.Kind.ROUTES,
                !covers(after.lans(), before.lans()),
                "peers would lose their way to a LAN of this host; let another host offer it first");
        add(
                risks,
                Risk.Kind.CARRIER,
                before.carriers().key() != 0 && after.carriers().key() != 0 && changes(Setting.KEY),
                "two GRE keys would lose packets",
                "unset",
                "key");
        return risks;
    }

    /** Returns the connections that the change of the access rules would cut on this host. */
    static List<String> lockOut(Config before, Config after) {
        if (after.access() != Config.AccessMode.ENFORCE) {
            return List.of();
        }
        Mesh mesh = Mesh.read(before);
        Senders senders = Senders.of(mesh.peers.stream()
                .map(advert -> new Peer(advert.name(), advert.nodeIp(), advert.subnets()))
                .toList());
        return new LockOut(before, after, before.autoSubnet().isPresent() ? mesh.ownSubnets : before.subnets(), senders)
                .risks();
    }

    /** The risks that follow from the present state of the other hosts. */
    List<Risk> present(Mesh mesh) {
        List<Risk> risks = new ArrayList<>();
        boolean requires = !mesh.isAlone() && startsToRequire(mesh);
        List<NodeName> unable = mesh.names(
                advert -> Collections.disjoint(advert.features(), Set.of(Feature.KEY_EXCHANGE, Feature.WIREGUARD)));
        add(
                risks,
                Risk.Kind.ENCRYPTION,
                requires && !mesh.hasAgent,
                "only a running agent can try encryption with the peers; start it first");
        add(
                risks,
                Risk.Kind.ENCRYPTION,
                requires && after.encrypt() == Config.Encrypt.REQUIRE && !unable.isEmpty(),
                "encrypt=require would cut off " + Problem.some(unable) + "; upgrade Onlink there, or load xfrm_user");
        List<NodeName> outside = mesh.names(advert ->
                advert.subnets().stream().anyMatch(subnet -> accepts(before, subnet) && !accepts(after, subnet))
                        || advert.attachment().lans().stream()
                                .anyMatch(lan -> covers(before.acceptLans(), List.of(lan))
                                        && !covers(after.acceptLans(), List.of(lan))));
        add(
                risks,
                Risk.Kind.ROUTES,
                !outside.isEmpty(),
                "networks of " + Problem.some(outside) + " would lose their routes; first change subnet or lan there");
        boolean newAuthority = changes(Setting.AUTHORITY) && authority.isPresent();
        ClaimPolicy rules =
                new ClaimPolicy(after.overlay(), after.minPrefixLength(), authority, Lans.accepting(List.of()));
        List<NodeName> unsigned =
                mesh.names(advert -> newAuthority && rules.refuse(advert).isPresent());
        add(
                risks,
                Risk.Kind.GRANTS,
                !unsigned.isEmpty(),
                "the authority has not granted the claims of " + Problem.some(unsigned)
                        + "; first give them grants; see \"Grants\" in docs/security.md");
        boolean narrower = (after.hasChosenOverlay() && !covers(after.overlay(), before.overlay()))
                || Stream.of(Family.values())
                        .anyMatch(family -> after.minPrefixLength().of(family)
                                > before.minPrefixLength().of(family));
        add(
                risks,
                Risk.Kind.HOSTS_OFF,
                !mesh.off.isEmpty() && (requires || newAuthority || narrower),
                "the change may cut off hosts that are off: " + Problem.some(mesh.off)
                        + "; start them first, or run '" + Problem.forget(mesh.off) + "'"
                        + (before.authority().isPresent() ? " on the authority's host" : ""));
        boolean nat = before.sharedNat() || mesh.peers.stream().anyMatch(Advertisement::isBehindSharedNat);
        add(
                risks,
                Risk.Kind.CARRIER,
                !nat
                        && mesh.carriers.contains("relay")
                        && before.carriers().relay() == CarrierSettings.Relay.AUTO
                        && after.carriers().relay() == CarrierSettings.Relay.REPAIR,
                "traffic depends on a relay now, and repair keeps that only for a path that has worked before");
        mesh.carriers.stream()
                .sorted()
                .filter(carrier -> allows(before, carrier) && !allows(after, carrier))
                .forEach(
                        carrier -> risks.add(
                                Risk.Kind.CARRIER.of(
                                        "traffic depends on " + carrier
                                                + " now; "
                                                + (nat && !carrier.equals("udp")
                                                        ? "hosts behind shared NAT need it, so there is no safe order"
                                                        : "first let the tunnel pass between the hosts, and change 'always' to 'auto' on all of them"))));
        return risks;
    }

    /** With {@code public-ip: auto}, the agent tests an address before it uses it. */
    private boolean movesAddress(Mesh mesh) {
        if (before.sharedNat() || after.sharedNat()) {
            boolean leavesNeighbours = changes(Setting.PRIVATE_NETWORK)
                    && mesh.peers.stream()
                            .anyMatch(advert -> before.privateNetwork()
                                    .equals(Optional.of(
                                            advert.attachment().site().network())));
            return before.sharedNat() != after.sharedNat() || leavesNeighbours;
        }
        boolean behindNat =
                before.publicIp().isPresent() || before.privateNetwork().isPresent();
        return (behindNat && changes(Setting.PRIVATE_NETWORK))
                || (changes(Setting.PUBLIC_IP)
                        && !after.autoPublicIp()
                        && (behindNat || after.publicIp().isPresent()));
    }

    /** A host loses nothing by following peers that all require encryption. */
    private boolean startsToRequire(Mesh mesh) {
        boolean inPublic = after.encrypt() == Config.Encrypt.AUTO
                && before.encrypt() != Config.Encrypt.REQUIRE
                && mesh.peers.stream().anyMatch(advert -> advert.publicIp().crossesInternet());
        return before.differences(after).contains(Setting.ENCRYPT)
                && (after.encrypt() == Config.Encrypt.REQUIRE || inPublic)
                && (mesh.peers.isEmpty()
                        || !mesh.off.isEmpty()
                        || !mesh.peers.stream().allMatch(Risks::requires));
    }

    private static boolean requires(Advertisement advert) {
        return advert.features().contains(Feature.ENCRYPT_REQUIRED);
    }

    private static boolean allows(Config config, String carrier) {
        return switch (carrier) {
            case "udp", "wireguard", "relay" -> Selection.allows(config, carrier);
            case "relaying" -> allows(config, "relay") && config.carriers().relayLimit() > 0;
            default -> true;
        };
    }

    private List<Prefix> subnetsAfter(List<Prefix> own) {
        return after.autoSubnet()
                .map(lengths -> new SubnetPool(after.overlay(), lengths, own))
                .flatMap(pool -> own.stream().filter(pool::allows).findFirst().map(pool::subnets))
                .orElse(after.subnets());
    }

    private static boolean accepts(Config config, Prefix subnet) {
        // The agent widens the default overlay of a fixed subnet for the peers that it has.
        return (!config.hasChosenOverlay() || covers(config.overlay(), List.of(subnet)))
                && subnet.length() >= config.minPrefixLength().of(subnet.family());
    }

    private static boolean covers(List<Prefix> outer, List<Prefix> inner) {
        return inner.stream().allMatch(one -> outer.stream().anyMatch(other -> other.contains(one)));
    }

    private boolean changes(Setting setting) {
        return !before.text(setting).equals(after.text(setting));
    }

    private static void add(List<Risk> risks, Risk.Kind kind, boolean applies, String text, String... first) {
        if (applies) {
            risks.add(new Risk(kind, text, List.of(first)));
        }
    }

    /** Why a change is certain to cut this host off: it takes what a running peer has. No flag overrides these reasons. */
    static List<String> clashes(Config before, Config after, LiveStatus live) {
        List<LiveStatus.Host> heard =
                live.peers().stream().filter(peer -> !peer.silent()).toList();
        List<String> clashes = new ArrayList<>();
        List<String> addresses = Stream.of(Setting.NODE_IP, Setting.PUBLIC_IP)
                .filter(before.differences(after)::contains)
                .map(after::text)
                .toList();
        for (LiveStatus.Host peer : heard) {
            String name = peer.name().text();
            if (name.equals(after.nodeName())) {
                clashes.add(
                        "node-name: the host at " + peer.nodeIp() + " has the name " + name + "; choose another name");
            }
            if (addresses.contains(peer.nodeIp().toString()) && !peer.behindNat()) {
                clashes.add(name + " has the address " + peer.nodeIp() + "; give an address of this host");
            }
            peer.subnets().stream()
                    .filter(taken -> after.subnets().stream()
                            .anyMatch(own ->
                                    own.overlaps(taken) && !before.subnets().contains(own)))
                    .forEach(taken -> clashes.add("subnet: " + name + " has " + taken
                            + "; choose a subnet that 'onlink members' does not list"));
        }
        if (!heard.isEmpty()
                && after.bind().filter(Ipv4::isLoopback).isPresent()
                && before.bind().filter(Ipv4::isLoopback).isEmpty()) {
            clashes.add("bind: no peer can reach " + after.text(Setting.BIND) + "; give another address of this host");
        }
        return clashes;
    }
}
