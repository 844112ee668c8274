package io.onlink.feature.boot;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.core.state.NodeStateFile;
import io.onlink.feature.access.AccessPolicy;
import io.onlink.feature.access.AccessTable;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;

/** Writes the access rules at boot, before workloads start. The agent adds the peers later. */
public final class EarlyAccess {
    private EarlyAccess() {}

    /**
     * Writes the access rules, if {@code access: enforce} is set and this host has no routes to peers yet.
     *
     * @throws ExitException if the kernel refuses the rules
     */
    public static void write(Config config) throws ExitException {
        if (config.access() != Config.AccessMode.ENFORCE) {
            return;
        }
        try (LinuxKernel linux = LinuxKernel.open(config.tunnel())) {
            if (linux.dump().table().all().isEmpty()) {
                AccessTable.writeAtBoot(policy(config));
            }
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    /** Writes missing access rules while the agent has no subnet yet. Returns whether it wrote them. */
    public static boolean restore(Config config) throws KernelException {
        boolean missing = config.access() == Config.AccessMode.ENFORCE && !AccessTable.denies();
        if (missing) {
            AccessTable.writeAtBoot(policy(config));
        }
        return missing;
    }

    /** Builds the policy without the node name, because the host may get its name later in the boot. */
    private static AccessPolicy policy(Config config) {
        return new AccessPolicy(
                config,
                config.autoSubnet().isPresent() ? NodeStateFile.subnetsIn(config.stateDir()) : config.subnets());
    }
}
