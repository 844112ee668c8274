package io.onlink.core.loop;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.linux.model.Dump;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides to which peers and advertised subnets this host routes, given its own addresses and links. */
final class PeerSelection {
    private final NodeSettings settings;
    private final AgentContext context;
    private final MemberTable members;
    private final Admission admission;
    private final Adoption adoption;
    private final Set<Ipv4> seedAddresses = new HashSet<>();
    private @Nullable Decided decided;

    /**
     * Caches which peers this host routes to ({@code view}), with the inputs of that decision, which rarely change.
     * {@code lateGateways} names the silent gateways that should leave their LANs to a standby.
     */
    private record Decided(
            LocalConstraints here, List<Advertisement> adverts, Set<NodeName> lateGateways, PeerView view) {}

    PeerSelection(
            NodeSettings settings, AgentContext context, MemberTable members, Admission admission, Adoption adoption) {
        this.settings = settings;
        this.context = context;
        this.members = members;
        this.admission = admission;
        this.adoption = adoption;
        settings.seeds().forEach(seed -> seed.address().ifPresent(seedAddresses::add));
    }

    /**
     * Returns the peers to route to, and a reason for each refused advertisement. {@code adverts} has the
     * advertisements of the other hosts, and {@code before} is the result of the previous pass.
     */
    PeerView select(Dump dump, Advertisement self, List<Advertisement> adverts, PeerView before) {
        LocalConstraints here = constraints(dump, self);
        if (decided == null || !decided.here.equals(here) || !hasDecided(adverts)) {
            decided = new Decided(
                    here, adverts, members.lateLanGateways(), PeerView.of(here, adverts, members::advertised));
        }
        PeerView admitted = admission.isComplete() ? decided.view : adoption.withoutConflicts(decided.view, dump);
        List<Rejection> rejections = new ArrayList<>();
        admitted.rejections().forEach(rejection -> rejections.add(withAdvice(rejection)));
        rejections.addAll(admission.rejections());
        if (!admitted.peers().equals(before.peers())) {
            members.giveWayTo(admitted.peers());
        }
        return new PeerView(admitted.peers(), rejections, admitted.lans(), members.absentAddresses());
    }

    /**
     * Returns whether the cached decision on which peers get routes is still valid. It becomes invalid when {@code
     * adverts} change, or when a silent gateway starts or stops leaving its LAN to a standby.
     */
    boolean hasDecided(List<Advertisement> adverts) {
        return decided != null
                && decided.lateGateways.equals(members.lateLanGateways())
                && decided.adverts.equals(adverts);
    }

    private LocalConstraints constraints(Dump dump, Advertisement self) {
        Set<Ipv4> reserved = seedsInUse();
        reserved.addAll(dump.gateways());
        // This host still sends liveness probes to absent peers. Their node IPs must stay reachable on the underlay,
        // even if they lie in a LAN that another peer advertises.
        members.absent().stream()
                .map(Advertisement::nodeIp)
                .filter(ip -> settings.rules().lans().accepted().stream().anyMatch(lan -> lan.contains(ip)))
                .forEach(reserved::add);
        List<String> ownLinks =
                List.of(settings.links().tunnel(), settings.links().bridge());
        return new LocalConstraints(self, settings.rules(), dump.networksWithout(ownLinks), reserved, dump.addresses());
    }

    /**
     * Returns the addresses of the gossip seeds, which no advertised subnet or LAN may cover. An address from a seed's
     * DNS name is included only if a member has that address, because a DNS answer alone must not remove a route.
     */
    private Set<Ipv4> seedsInUse() {
        Set<Ipv4> seeds = new HashSet<>(context.membership().seeds());
        seeds.addAll(seedAddresses);
        seeds.remove(settings.links().nodeIp());
        Set<Ipv4> unused = new HashSet<>(seeds);
        unused.removeAll(seedAddresses);
        if (!unused.isEmpty()) {
            members.peers().forEach(member -> unused.remove(member.nodeIp()));
        }
        seeds.removeAll(unused);
        return seeds;
    }

    /**
     * Adds advice for the user if {@code rejection} says that the mesh's hosts refuse to route to this host because of
     * the subnet or node IP that this host advertises. Returns any other rejection unchanged.
     */
    private Rejection withAdvice(Rejection rejection) {
        String advice = switch (rejection.reason()) {
            case CONTESTED, OWN_SUBNET -> context.additions().subnetAdvice();
            case NODE_IP -> "choose another --node-ip";
            default -> "";
        };
        if (advice.isEmpty() || !rejection.member().equals(settings.name().text())) {
            return rejection;
        }
        String text = rejection.text() + "; no host routes to this one, " + advice;
        return new Rejection(rejection.member(), rejection.reason(), text, rejection.subnets());
    }

    /**
     * Returns whether the route to {@code dst}, which no peer needs, may be deleted now. Routes from the agent's
     * previous run are kept for a while after a start, because gossip may not know all peers yet. A route into a subnet
     * of this host is not kept, because it would take the packets of the local workloads.
     */
    boolean mayDelete(Prefix dst) {
        return !adoption.protects(dst)
                || coversAMember(dst)
                || settings.subnets().stream().anyMatch(dst::overlaps);
    }

    /**
     * Returns whether {@code dst} lies within the setting {@code accept-lans}, and contains a member's node IP. If the
     * agent's previous run has left a route to it, that route could divert the member's underlay traffic into a tunnel.
     */
    private boolean coversAMember(Prefix dst) {
        return settings.rules().lans().accepted().stream().anyMatch(lan -> lan.contains(dst))
                && members.peers().stream().anyMatch(member -> dst.contains(member.nodeIp()));
    }
}
