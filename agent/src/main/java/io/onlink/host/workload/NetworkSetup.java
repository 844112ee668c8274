package io.onlink.host.workload;

import io.onlink.config.Config;
import io.onlink.config.IoErrors;
import io.onlink.linux.nft.NatTable;
import io.onlink.linux.rtnetlink.BridgeAddress;
import io.onlink.route.KernelException;
import io.onlink.status.Code;
import io.onlink.status.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps masquerading, {@code subnet.env} and the CNI configuration as they should be. Not thread-safe. */
public final class NetworkSetup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkSetup.class);

    private final NetworkFiles files;
    private final Optional<Path> cni;
    private @Nullable NatTable nat;
    private boolean natRemoved;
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

    /** Changes nothing yet. */
    public NetworkSetup(Config config) {
        this.files = new NetworkFiles(config.runDir(), config.stateDir());
        this.cni = config.cni();
    }

    /** Writes what differs; one failure does not stop the rest. Only the network's MTU may change between calls. */
    public Result apply(Network network, Stage stage) {
        List<Problem> problems = new ArrayList<>();
        boolean masquerading = false;
        try {
            masquerade(network);
            masquerading = network.masquerade();
        } catch (KernelException e) {
            problems.add(Code.WORKLOAD.error("masquerade: " + e.text()));
        }
        try {
            NetworkFiles.write(files.environment(), network.environment());
        } catch (IOException e) {
            problems.add(Code.WORKLOAD.error("cannot write " + files.environment() + ": " + IoErrors.text(e)));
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
                    .advise("the agent needs write access to the directory; for the systemd service see"
                            + " 'CNI directory' in docs/install.md"));
        }
        pinBridge(network, problems);
        cni.map(CniFiles::others).ifPresent(problems::addAll);
        return new Result(masquerading, conflist, List.copyOf(problems));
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

    private void masquerade(Network network) throws KernelException {
        if (network.masquerade()) {
            if (nat == null) {
                nat = new NatTable(network.subnets(), network.overlay());
            }
            if (nat.ensure()) {
                LOG.info("wrote the rules that masquerade {} outside {}", network.subnets(), network.overlay());
            }
        } else if (!natRemoved) {
            if (NatTable.remove()) {
                LOG.info("removed the masquerading of an earlier run");
            }
            natRemoved = true;
        }
    }

    private static boolean conflist(Path file, Network network, Stage stage) throws IOException {
        boolean wanted = stage == Stage.READY || (stage == Stage.WAITING && Files.exists(file));
        if (wanted && NetworkFiles.write(file, ContainerRuntime.CNI.text(network))) {
            LOG.info("wrote {}: {}, MTU {}", file, network.pools(), network.mtu());
        } else if (stage == Stage.CONFLICT && Files.deleteIfExists(file)) {
            LOG.warn("removed {}, because new containers would not be reachable", file);
        }
        return wanted;
    }

    @Override
    public void close() {
        if (nat != null) {
            nat.close();
            nat = null;
        }
    }
}
