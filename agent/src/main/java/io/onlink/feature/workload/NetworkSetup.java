package io.onlink.feature.workload;

import io.onlink.base.config.Config;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.extension.original.Notes;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.rtnetlink.BridgeAddress;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what this host's workloads need beside routes: masquerading, sysctls, and the files from which container runtimes learn
 * the subnet. Other programs can change any of these, so {@link Workloads} applies them again and again. Not thread-safe.
 */
public final class NetworkSetup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkSetup.class);

    private final NetworkFiles files;
    private final Optional<Path> cni;
    private final NetworkRules rules;
    private final LinkSysctls sysctls;
    private final Runnable natRestored;
    private final List<File> watched = new ArrayList<>();
    private final Optional<String> bridge;
    private final RootRequest request;
    private final boolean isService;
    private boolean waitsForRoot;
    private boolean bridgePinned;

    /** Whether new workloads may get addresses. */
    public enum Stage {
        /** The mesh is not ready. An existing CNI configuration stays, so that containers can start during a restart. */
        WAITING,
        /** They may. */
        READY,
        /** Another host or link has the subnet. */
        CONFLICT
    }

    /**
     * The state after {@link #apply}.
     *
     * @param masquerading whether the rules are in the kernel
     * @param conflist whether the CNI configuration exists and is current
     * @param problems what failed, and what keeps runtimes from using the configuration
     */
    public record Result(boolean masquerading, boolean conflist, List<Problem> problems) {}

    /** Changes nothing yet. {@code natRestored} is called when another program had deleted the masquerading. */
    public NetworkSetup(Config config, TunnelSettings links, NftTable moreNatRules, Notes notes, Runnable natRestored) {
        this.natRestored = natRestored;
        this.rules = new NetworkRules(config, links, moreNatRules);
        this.sysctls = new LinkSysctls(notes);
        this.files = new NetworkFiles(config.runDir(), config.stateDir());
        this.cni = config.cni();
        this.isService = config.location().isDefault();
        this.request = new RootRequest(config.runDir(), Duration.ofSeconds(20));
        this.bridge = config.bridge();
        Stream.of(
                        files.environment(),
                        files.podman(),
                        ContainerRuntime.PODMAN_FILE,
                        ContainerRuntime.PODMAN_COPY,
                        Network.RESOLVER_HAS_RUN)
                .forEach(file -> watched.add(file.toFile()));
        cni.ifPresent(directory -> Collections.addAll(
                watched,
                directory.toFile(),
                directory.resolve(CniFiles.CONFLIST).toFile()));
    }

    /** Changes when a file or a sysctl changes that {@link #apply} depends on, and of which the kernel sends no notification. */
    List<Long> stamps() {
        List<Long> stamps = new ArrayList<>();
        bridge.ifPresent(name -> {
            stamps.add((long) ProcFiles.read(ProcFiles.acceptRa(name)).orElse(0));
            stamps.add(LinkSysctls.routesLoopback(name) ? 1L : 0L);
        });
        for (File file : watched) {
            stamps.add(file.lastModified());
        }
        return stamps;
    }

    /** Writes what differs; one failure does not stop the rest. Only the network's MTU may change between calls. */
    public Result apply(Network network, List<Link> links, Stage stage) {
        List<Problem> problems = new ArrayList<>(sysctls.refuseRouters(network, links));
        problems.addAll(sysctls.keepRouters(links));
        problems.addAll(sysctls.closeLoopback(network, links));
        boolean masquerading = false;
        try {
            rules.masquerade(links, natRestored);
            masquerading = network.masquerade();
            // Only behind the rule that keeps workloads from this host's loopback.
            if (masquerading
                    && !network.bridge().isEmpty()
                    && (Files.exists(ContainerRuntime.PODMAN_FILE)
                            || Files.exists(ContainerRuntime.PODMAN_COPY)
                            || rules.seesPodman())) {
                problems.addAll(sysctls.routeLoopback(network.bridge()));
            }
        } catch (KernelException e) {
            problems.add(Code.WORKLOAD.error("masquerade: " + e.text()));
        }
        try {
            rules.forward(links);
        } catch (KernelException e) {
            problems.add(Code.WORKLOAD
                    .error("forward-rules: " + e.text())
                    .advise("run 'modprobe -a nft_compat xt_conntrack', or 'onlink set --force forward-rules=false'"));
        }
        try {
            NetworkFiles.write(files.environment(), network.environment());
        } catch (IOException e) {
            problems.add(Code.WORKLOAD.error("cannot write " + files.environment() + ": " + IoErrors.text(e)));
        }
        waitsForRoot = false;
        if (stage != Stage.CONFLICT
                && ContainerRuntime.PODMAN.objection(network).isEmpty()) {
            updatePodman(network).ifPresent(problems::add);
        }
        Optional<Path> file = cni.map(directory -> directory.resolve(CniFiles.CONFLIST));
        try {
            files.moveConflist(file);
        } catch (IOException e) {
            problems.add(Code.WORKLOAD
                    .note("cannot keep track of " + CniFiles.CONFLIST + ": " + IoErrors.text(e))
                    .advise("delete it by hand where it is no longer needed"));
        }
        boolean conflist = false;
        boolean natMissing = stage == Stage.READY && network.masquerade() && !masquerading;
        try {
            conflist = file.isPresent() && conflist(file.get(), network, natMissing ? Stage.WAITING : stage);
        } catch (IOException e) {
            problems.add(Code.WORKLOAD
                    .error("cannot write " + file.orElseThrow() + ": " + IoErrors.text(e))
                    .run(
                            "the agent needs write access to the directory; for the systemd service, run",
                            "onlink doctor --fix"));
        }
        pinBridge(network, problems);
        cni.map(directory -> CniFiles.others(directory, network)).ifPresent(problems::addAll);
        return new Result(masquerading, conflist, List.copyOf(problems));
    }

    /** Root reads {@code subnet.env} for its copy, so that file has to be current. The copy is missing after an upgrade, and without systemd. */
    private Optional<Problem> updatePodman(Network network) {
        String text = ContainerRuntime.podmanFile(network);
        try {
            NetworkFiles.write(files.podman(), text);
            boolean outdated = isService
                    && Files.exists(ContainerRuntime.PODMAN_UNDO)
                    && !NetworkFiles.has(ContainerRuntime.PODMAN_COPY, text);
            waitsForRoot = outdated && Files.exists(ContainerRuntime.PODMAN_COPY);
            if (outdated) {
                request.send();
            }
        } catch (IOException e) {
            return Optional.of(Code.WORKLOAD.note("cannot write " + files.podman() + ": " + IoErrors.text(e)));
        }
        return request.isLate(!waitsForRoot)
                ? Optional.of(Code.WORKLOAD
                        .note("Podman's network does not have the present settings")
                        .run("run", "onlink network podman --apply"))
                : Optional.empty();
    }

    /** Whether {@link #apply} has to run again, to see whether root has done its part. */
    boolean waitsForRoot() {
        return waitsForRoot;
    }

    /** See {@link NetworkRules#routesAdded}. */
    void routesAdded(Set<Prefix> destinations) {
        rules.routesAdded(destinations);
    }

    /** After a boot, the CNI plugin may have created the bridge. Containers lose packets when its address changes. */
    private void pinBridge(Network network, List<Problem> problems) {
        if (cni.isPresent() && !bridgePinned) {
            try {
                BridgeAddress.pin(network.bridge());
                bridgePinned = true;
            } catch (KernelException e) {
                problems.add(Code.WORKLOAD.note(e.text()));
            }
        }
    }

    private static boolean conflist(Path file, Network network, Stage stage) throws IOException {
        boolean wanted = stage == Stage.READY || (stage == Stage.WAITING && Files.exists(file));
        if (wanted && NetworkFiles.write(file, CniFiles.merged(file, ContainerRuntime.CNI.text(network)))) {
            LOG.info("wrote {}: {}, MTU {}", file, network.pools(), network.mtu());
        } else if (stage == Stage.CONFLICT && Files.deleteIfExists(file)) {
            LOG.warn("removed {}, because new containers would not be reachable", file);
        }
        return wanted;
    }

    @Override
    public void close() {
        rules.close();
    }
}
