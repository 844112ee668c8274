package io.onlink.host.preflight;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.NodeStateFile;
import io.onlink.feature.access.AccessPolicy;
import io.onlink.feature.access.AccessTable;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.List;

/** Writes the access rules at boot, before workloads start. The agent adds the peers later. */
public final class EarlyAccess {
    private EarlyAccess() {}

    /**
     * Does nothing without {@code access: enforce}, or if this host has routes to peers already.
     *
     * @throws ExitException if the kernel refuses the rules
     */
    public static void write(Config config) throws ExitException {
        if (config.access() != Config.AccessMode.ENFORCE) {
            return;
        }
        // The host may get its name later in the boot.
        List<Prefix> subnets = config.autoSubnet().isPresent()
                ? new NodeStateFile(config.stateDir(), new NodeName(config.nodeName())).subnets(true)
                : config.subnets();
        try (LinuxKernel linux = LinuxKernel.open(config.tunnel())) {
            if (linux.dump().table().all().isEmpty()) {
                AccessTable.writeAtBoot(new AccessPolicy(config, subnets));
            }
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }
}
