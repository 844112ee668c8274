package io.onlink.control;

import io.onlink.agent.Status;
import io.onlink.config.Config;
import io.onlink.http.Json;
import io.onlink.http.Response;
import io.onlink.inet.Family;
import io.onlink.inet.Ip;
import io.onlink.inet.Prefix;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.mesh.Peer;
import io.onlink.mesh.Rejection;
import io.onlink.probe.Path;
import io.onlink.route.Failure;
import io.onlink.route.Hop;
import io.onlink.route.KernelException;
import io.onlink.route.Via;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The output of {@code onlink explain ADDRESS}, described in docs/operations.md. */
public final class Explanation {
    private final Config config;
    private final StatusPage page;
    private final Lookup lookup;

    /** Finds the link that the kernel sends packets to an address through. */
    public interface Lookup {
        Optional<String> linkTo(Ip address) throws KernelException;
    }

    public Explanation(Config config, StatusPage page, Lookup lookup) {
        this.config = config;
        this.page = page;
        this.lookup = lookup;
    }

    /** Asks the kernel of this host. The agent's own connection belongs to the loop. */
    public static Lookup kernel(String tunnel) {
        return address -> {
            try (LinuxKernel kernel = LinuxKernel.open(tunnel)) {
                return kernel.linkTo(address);
            }
        };
    }

    public Response response(String address, boolean json) {
        Map<String, Object> facts;
        try {
            Ip parsed = Ip.parse(address);
            facts = facts(parsed);
            page.workloads.page().ifPresent(workloads -> workloads.explain(parsed, facts));
        } catch (IllegalArgumentException e) {
            return Response.text(400, String.valueOf(e.getMessage()));
        }
        return json ? Response.json(Json.text(facts) + "\n") : Response.lines(200, text(facts));
    }

    /** A line for each fact, and for each element of a list. */
    private static String text(Map<String, Object> facts) {
        return Status.aligned(facts.entrySet().stream()
                .flatMap(fact -> (fact.getValue() instanceof List<?> list ? list : List.of(fact.getValue()))
                        .stream().map(value -> fact.getKey() + " " + value + "\n"))
                .collect(Collectors.joining()));
    }

    private Map<String, Object> facts(Ip address) {
        Map<String, Object> facts = Json.object("address", address);
        for (Peer peer : page.status.view().peers()) {
            for (Prefix subnet : peer.subnets()) {
                if (subnet.contains(address)) {
                    addRoute(facts, address, peer, subnet);
                    addHostProblems(facts);
                    return facts;
                }
            }
        }
        List<String> refused = page.status.view().rejections().stream()
                .filter(rejection -> rejection.subnets().stream().anyMatch(subnet -> subnet.contains(address)))
                .map(Explanation::text)
                .toList();
        if (!refused.isEmpty()) {
            facts.put("refused", refused);
        }
        facts.put("reason", withoutOwner(address, !refused.isEmpty()));
        if (page.ownSubnets.stream().anyMatch(subnet -> subnet.contains(address))) {
            addHostProblems(facts);
        }
        return facts;
    }

    /** What on this host blocks traffic, as in {@code onlink status}. */
    private void addHostProblems(Map<String, Object> facts) {
        List<String> problems = page.host
                .get()
                .lines()
                .map(line -> line.substring("host".length()).strip())
                .toList();
        if (!problems.isEmpty()) {
            facts.put("host", problems);
        }
    }

    private static String text(Rejection rejection) {
        return rejection.member() + ": " + rejection.text();
    }

    private void addRoute(Map<String, Object> facts, Ip address, Peer peer, Prefix subnet) {
        facts.put("owner", peer.name());
        facts.put("node_ip", peer.nodeIp());
        facts.put("subnet", subnet);
        Hop hop = page.hops.stream()
                .filter(one -> one.peer().subnets().contains(subnet))
                .findFirst()
                .orElse(null);
        if (hop == null) {
            facts.put(
                    "reason",
                    subnet.family().among(page.ownSubnets).isEmpty()
                            ? "this host has no " + subnet.family() + " subnet; add one to the setting subnet"
                            : "no route yet; 'onlink status' shows why");
            return;
        }
        Via via = hop.way().via();
        String problem = problem(address, subnet, via.linkOr(config.tunnel()));
        if (!problem.isEmpty()) {
            facts.put("reason", problem);
            return;
        }
        facts.put("route", subnet + " " + via.text(peer.nodeIp()) + (via.isTunnel() ? " dev " + config.tunnel() : ""));
        facts.put("carrier", hop.carrier());
        int mtu = hop.peer().mtu() == 0 ? hop.maxMtu() : hop.peer().mtu();
        if (mtu > 0) {
            facts.put("mtu", mtu);
        }
        page.measured.get().stream()
                .filter(path ->
                        path.peer().equals(peer.name()) && path.address().family() == subnet.family())
                .findFirst()
                .map(Path::text)
                .ifPresent(text -> facts.put("path", text));
    }

    /** Why packets to a peer's subnet do not take the carrier's link; empty if they do. */
    private String problem(Ip address, Prefix subnet, String carrierLink) {
        if (!page.status.tunnelUp()) {
            return "the tunnel " + config.tunnel() + " is down";
        }
        Optional<Failure> failure = page.failures.stream()
                .filter(one -> one.change().destination().filter(subnet::equals).isPresent())
                .findFirst();
        if (failure.isPresent()) {
            return failure.get().foreign()
                    ? "another program has a route to " + subnet + "; delete it, or keep the subnet out of the mesh"
                    : failure.get().toString();
        }
        try {
            String link = lookup.linkTo(address).orElse("");
            return link.equals(carrierLink)
                    ? ""
                    : "another route or rule has priority, and packets "
                            + (link.isEmpty() ? "are dropped" : "leave through " + link)
                            + "; see 'ip " + (address.family() == Family.IPV6 ? "-6 " : "") + "rule' and 'ip route get "
                            + address + "'";
        } catch (KernelException e) {
            return e.text();
        }
    }

    private String withoutOwner(Ip address, boolean refused) {
        Status status = page.status;
        for (Prefix subnet : page.ownSubnets) {
            if (subnet.contains(address)) {
                return "in this host's own subnet " + subnet;
            }
        }
        for (Peer peer : status.view().peers()) {
            if (peer.nodeIp().equals(address)) {
                return "the node IP of " + peer.name() + ": packets to it do not use the tunnel";
            }
        }
        if (refused) {
            return "no claim to this address is accepted";
        }
        if (config.overlay().stream().noneMatch(prefix -> prefix.contains(address))) {
            return "outside overlay-cidr " + config.overlay();
        }
        return "no node claims this address"
                + (status.viewComplete() ? "" : "; this host does not know the whole mesh yet");
    }
}
