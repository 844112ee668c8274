package io.onlink.control;

import io.onlink.base.http.Json;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.PageText;
import io.onlink.extension.Subsystem;
import io.onlink.feature.workload.WorkloadPage;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The output of {@code onlink explain ADDRESS}, described in docs/troubleshooting.md.
 *
 * @param workloads knows the containers of this host
 * @param subsystems may add facts about a route
 */
record Explanation(
        NodeStatus status,
        List<Prefix> overlay,
        Optional<WorkloadPage> workloads,
        List<Subsystem> subsystems,
        Lookup lookup) {
    /** Finds the link that the kernel sends packets to an address through. */
    interface Lookup {
        Optional<String> linkTo(Ip address) throws KernelException;
    }

    /** Returns a lookup that opens its own netlink connection, because the agent's connection belongs to the loop. */
    static Lookup kernel(String tunnel) {
        return address -> {
            try (LinuxKernel kernel = LinuxKernel.open(tunnel)) {
                return kernel.linkTo(address);
            }
        };
    }

    Response response(String address, boolean json) {
        boolean isName = !address.isEmpty() && !Ip.isMeant(address);
        if (isName && addressOf(address).isEmpty()) {
            return PageText.noPeer(status, address);
        }
        Map<String, Object> facts;
        try {
            Ip parsed = isName ? addressOf(address).orElseThrow() : Ip.parse(address);
            facts = facts(parsed, json);
            workloads.ifPresent(page -> page.explain(parsed, facts));
        } catch (IllegalArgumentException e) {
            return Response.text(400, String.valueOf(e.getMessage()));
        }
        return json ? Response.json(Json.text(facts) + "\n") : Response.lines(200, PageText.facts(facts));
    }

    private Optional<Ip> addressOf(String name) {
        return status.isSelf(name)
                ? status.self().subnets().stream().findFirst().map(Prefix::tunnelAddress)
                : status.peer(name).map(PeerStatus::address);
    }

    private Map<String, Object> facts(Ip address, boolean json) {
        Map<String, Object> facts = Json.object("address", address);
        for (PeerStatus peer : status.peers()) {
            for (Prefix subnet : peer.peer().destinations()) {
                if (subnet.contains(address)) {
                    addRoute(facts, address, peer, subnet, json);
                    addHostProblems(facts);
                    return facts;
                }
            }
        }
        List<String> refused = status.refused().stream()
                .filter(claim -> contains(claim.subnets(), address))
                .map(claim -> claim.member() + ": " + claim.text())
                .toList();
        if (!refused.isEmpty()) {
            facts.put("refused", refused);
        }
        facts.put("reason", withoutOwner(address, !refused.isEmpty()));
        if (contains(status.self().subnets(), address)) {
            addHostProblems(facts);
        }
        return facts;
    }

    private static boolean contains(List<Prefix> prefixes, Ip address) {
        return prefixes.stream().anyMatch(prefix -> prefix.contains(address));
    }

    /** Adds the problems of this host that block traffic, as {@code onlink status} shows them, to the facts. */
    private void addHostProblems(Map<String, Object> facts) {
        List<String> problems = status.problems().stream()
                .filter(one -> one.code().isObstacle())
                .map(Problem::toString)
                .toList();
        if (!problems.isEmpty()) {
            facts.put("host", problems);
        }
    }

    private void addRoute(Map<String, Object> facts, Ip address, PeerStatus peer, Prefix subnet, boolean json) {
        Family family = subnet.family();
        facts.putAll(Json.object(
                "owner",
                peer.peer().name(),
                "node_ip",
                peer.peer().hostAddress().shown(),
                "subnet",
                subnet));
        PeerStatus.Route route = peer.routes().stream()
                .filter(one -> one.family() == family)
                .findFirst()
                .orElse(null);
        if (route == null) {
            facts.put(
                    "reason",
                    family.among(status.self().subnets()).isEmpty()
                            ? "this host has no " + family + " subnet; add one to the setting subnet"
                            : "no route yet; 'onlink status' shows why");
            return;
        }
        String problem =
                Optional.ofNullable(status.unrouted().get(subnet)).orElseGet(() -> detour(address, route.link()));
        if (!problem.isEmpty()) {
            facts.put("reason", problem);
            return;
        }
        // The text omits the gateway of a route to a host behind NAT, because it is no address of that host.
        boolean whole = json || !peer.peer().hostAddress().behindNat();
        facts.put("route", subnet + (whole ? " " + route.words() : " dev " + route.link()));
        facts.put("carrier", route.carrier());
        subsystems.forEach(subsystem -> subsystem.explain(peer, route, facts));
        if (route.mtu() > 0) {
            facts.put("mtu", route.mtu());
        }
        peer.paths().stream()
                .filter(path -> path.address().family() == family)
                .forEach(path -> facts.put("path", path.text()));
    }

    /** Returns why packets to the address do not leave through the carrier's link, or "" if they do. */
    private String detour(Ip address, String carrierLink) {
        try {
            String link = lookup.linkTo(address).orElse("");
            return link.equals(carrierLink)
                    ? ""
                    : "another route or rule has priority, and packets "
                            + (link.isEmpty() ? "are dropped" : "leave through " + link) + "; see 'ip "
                            + (address.family() == Family.IPV6 ? "-6 " : "") + "rule' and 'ip route get " + address
                            + "'";
        } catch (KernelException e) {
            return e.text();
        }
    }

    private String withoutOwner(Ip address, boolean refused) {
        for (Prefix subnet : status.self().subnets()) {
            if (subnet.contains(address)) {
                return "in this host's own subnet " + subnet;
            }
        }
        for (PeerStatus peer : status.peers()) {
            if (peer.peer().nodeIp().equals(address)) {
                return peer.peer().explainNodeIp();
            }
        }
        if (refused) {
            return "no claim to this address is accepted";
        }
        if (!contains(overlay, address)) {
            return "outside overlay-cidr " + overlay;
        }
        return "no node claims this address"
                + (status.viewComplete() ? "" : "; this host does not know the whole mesh yet");
    }
}
