package io.onlink.feature.boot;

import io.onlink.base.config.Config;
import io.onlink.core.state.StateFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.access.AccessTable;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports that the access rules of the last run were gone when this run began. */
public final class AccessGap implements Subsystem {
    private static final Logger LOG = LoggerFactory.getLogger(AccessGap.class);

    private static final Problem NOTE = Code.ACCESS
            .note("the access rules of the last run were missing when this agent started")
            .advise("if the host has booted, see 'Rules at boot' in docs/access.md; also look for a firewall that"
                    + " runs 'nft flush ruleset'");

    private AccessGap() {}

    /**
     * Logs a warning and returns the subsystem if the enforced access rules of the last run are missing from the
     * kernel. Call it before this run writes the rules or stores its {@link BootSettings}.
     */
    public static Optional<AccessGap> find(Config config) throws KernelException {
        boolean expected = config.access() == Config.AccessMode.ENFORCE
                && Files.exists(StateFile.ACCESS.in(config.stateDir()))
                && (!config.kubernetes() || routesToPods(config));
        if (!expected || AccessTable.denies()) {
            return Optional.empty();
        }
        LOG.warn("{}", NOTE);
        return Optional.of(new AccessGap());
    }

    /** Returns whether the bridge has an address. Until then, a Kubernetes node needs no access rules. */
    private static boolean routesToPods(Config config) throws KernelException {
        try (LinuxKernel linux = LinuxKernel.open(config.tunnel())) {
            return config.bridge()
                    .flatMap(linux.dump()::link)
                    .flatMap(bridge -> bridge.allAddresses().findAny())
                    .isPresent();
        }
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        to.problem(NOTE);
    }
}
