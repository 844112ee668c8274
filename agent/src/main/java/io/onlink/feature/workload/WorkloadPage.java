package io.onlink.feature.workload;

import io.onlink.base.config.Config;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.feature.workload.NetworkSetup.Stage;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.nft.DropLog;
import io.onlink.linux.nft.TableNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the commands say about the network of this host's workloads. The bridge's ports are read for each answer.
 *
 * @param network how the network should be
 * @param links this host's links at the last pass
 * @param conflict which other host or link has the subnet
 * @param setup state of files and masquerading
 */
public record WorkloadPage(
        Config config, Network network, List<Link> links, Optional<String> conflict, NetworkSetup.Result setup) {
    /** {@link NetworkSetup#apply}. */
    interface Setup {
        NetworkSetup.Result apply(Network network, List<Link> links, Stage stage);
    }

    /** The state after a pass, and after {@code setup} has acted on it. */
    static WorkloadPage after(Config config, Network network, PassReport report, Setup setup) {
        Status status = report.status();
        ReconcileResult result = Objects.requireNonNull(report.result());
        List<Link> links = result.dump().links();
        Optional<String> conflict = refusal(config, network, status).or(() -> NetworkCheck.subnetInUse(network, links));
        Stage stage = conflict.isPresent() ? Stage.CONFLICT : status.ready() ? Stage.READY : Stage.WAITING;
        return new WorkloadPage(config, network, links, conflict, setup.apply(network, links, stage));
    }

    private static Optional<String> refusal(Config config, Network network, Status status) {
        return status.view().rejections().stream()
                .filter(one -> !network.bridge().isEmpty() && one.member().equals(config.nodeName()))
                // These are about another host with this node's name.
                .filter(one ->
                        one.reason() != Rejection.Reason.OWN_NAME && one.reason() != Rejection.Reason.DUPLICATE_NAME)
                .flatMap(one -> one.subnets().stream())
                .filter(network.pools()::contains)
                .findFirst()
                .map(subnet -> "peers do not route " + subnet + " to this host (see 'refused' in 'onlink status'); "
                        + (config.autoSubnet().isPresent() ? "run 'onlink renumber'" : "correct the settings")
                        + ", then restart the workloads");
    }

    /** Whether the settings {@code masquerade} and {@code cni} are in effect. */
    boolean ready() {
        return setup.masquerading() == config.masquerade()
                && (config.cni().isEmpty()
                        || (setup.conflist() && setup.problems().stream().allMatch(Problem::isNote)));
    }

    /** Adds facts and problems. Unless it reads the bridge, the problems are the {@code known} ones. */
    void describe(NodeStatus.Builder to, List<Problem> known) {
        Consumer<NetworkCheck> summary = check -> config.bridge().ifPresent(name -> to.fact("bridge", check.summary()));
        (to.isThorough() || !ready() ? check(summary) : known).forEach(to::problem);
        if (setup.masquerading()) {
            to.fact("nat", "masquerading outside " + Prefix.joined(network.overlay()));
        }
        config.cni()
                .ifPresent(directory -> to.fact(
                        "cni", directory.resolve(CniFiles.CONFLIST) + (setup.conflist() ? "" : " is not written yet")));
    }

    /** Adds to the facts of {@code onlink explain}. */
    public void explain(Ip address, Map<String, Object> facts) {
        if (NatTable.NOT_ROUTED.stream().anyMatch(prefix -> prefix.contains(address))) {
            facts.put(
                    "nat", "none; multicast, broadcast and link-local packets of workloads stay on this host's bridge");
            return;
        }
        if (!facts.containsKey("owner") && network.overlay().stream().noneMatch(prefix -> prefix.contains(address))) {
            if (!network.bridge().isEmpty() || network.masquerade()) {
                facts.put(
                        "nat",
                        setup.masquerading()
                                ? "workloads reach it with this host's address"
                                : "none by Onlink; workloads need 'masquerade: true', or a route back that avoids the mesh");
            }
            return;
        }
        List<Problem> problems = check(check -> check.locate(address).ifPresent(port -> facts.put("port", port)));
        if (!problems.isEmpty()) {
            facts.put("workload", problems.stream().map(Problem::toString).toList());
        }
    }

    /** The answer to {@code onlink network}. */
    public Response connect(ContainerRuntime runtime) {
        return runtime.objection(network)
                .or(() -> conflict)
                .map(objection -> Response.text(409, objection))
                .orElseGet(() -> Response.lines(200, runtime.text(network)));
    }

    /** Reads the bridge, shows it to {@code reader} if that succeeds, and returns all problems. */
    List<Problem> check(Consumer<NetworkCheck> reader) {
        List<Problem> problems = new ArrayList<>(setup.problems());
        conflict.map(Code.WORKLOAD::error).ifPresent(problems::add);
        try {
            NetworkCheck check = NetworkCheck.read(network, links);
            reader.accept(check);
            problems.addAll(check.problems(config.kubernetes()));
            problems.addAll(check.drops(
                    DropLog.read(TableNames.SOURCES), network.dns() ? DropLog.read(TableNames.DNS) : List.of()));
        } catch (KernelException e) {
            problems.add(Code.WORKLOAD.note(e.text()));
        }
        return problems;
    }

    /** Returns the page of {@code onlink network}. {@code current} is empty until this host has a subnet. */
    public static List<Endpoint> endpoints(Supplier<Optional<WorkloadPage>> current) {
        return List.of(Endpoint.below("/v1/network/", label -> {
            Optional<ContainerRuntime> runtime = ContainerRuntime.of(label);
            if (runtime.isEmpty()) {
                return Response.text(404, "the runtimes are " + ContainerRuntime.labels());
            }
            return current.get()
                    .map(page -> page.connect(runtime.get()))
                    .orElse(Response.text(
                            503, "this host has no subnet yet; 'onlink status' shows what the agent waits for"));
        }));
    }
}
