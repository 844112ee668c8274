package io.onlink.feature.boot;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;

/** Keeps packets for the subnets of peers from following the default route between a boot and the agent's start. */
public final class EarlyRoutes {
    private EarlyRoutes() {}

    /**
     * Writes the unreachable routes that the last run has stored, unless an agent has run since the boot. The settings
     * may have a mistake, so they only say where the files are.
     */
    public static void restore(Config config) throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            Dump dump = kernel.dump();
            if (dump.links().stream().allMatch(link -> link.ownAddresses().isEmpty())) {
                // The agent reports a route that the kernel refuses.
                var unused = kernel.apply(ListFile.subnets(StateDirectory.of(config.stateDir())).last().stream()
                        .<Change>map(subnet -> new Change.SetUnreachable(subnet, true))
                        .toList());
            }
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }
}
