package io.onlink.feature.boot;

import io.onlink.base.config.Config;
import io.onlink.base.config.Defaults;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.feature.hostcheck.ManagerFiles;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.util.List;

/**
 * Creates the configured Linux bridge at boot, so that containers and virtual machines can attach to it. {@link
 * EarlyWorkloads} or the agent adds the bridge's IP address later.
 */
public final class EarlyBridge {
    private EarlyBridge() {}

    /**
     * Creates the bridge that {@code config} names, unless it exists or belongs to another program. Returns a sentence
     * that tells the user what was done.
     *
     * @throws ExitException if the kernel refuses to create the bridge
     */
    public static String create(Config config) throws ExitException {
        return create(config, ManagerFiles.isHidden(Defaults.BRIDGE));
    }

    static String create(Config config, boolean usualIsHidden) throws ExitException {
        String bridge = config.bridge().orElse(null);
        if (bridge == null) {
            return "the setting bridge is not set";
        }
        try (LinuxKernel linux = LinuxKernel.open(config.tunnel())) {
            if (linux.index(bridge).isPresent()) {
                return bridge + " exists";
            }
            // If earlier agents ran without creating the configured bridge, a network manager such as systemd-networkd
            // probably creates it at each boot, and might not configure it if it already exists. So this method leaves
            // the creation to that manager, unless the bridge has the default name (mybr0) and the configuration
            // files that Onlink installs for network managers tell them to ignore that name (usualIsHidden).
            boolean isOurs = usualIsHidden && bridge.equals(Defaults.BRIDGE);
            if (!isOurs && OriginalState.hasFound(config.stateDir(), bridge)) {
                return "another program created " + bridge
                        + " last time, so it is left to that program or to the agent";
            }
            Kernel kernel = new RecordingKernel(linux, linux, OriginalState.in(config.stateDir()));
            apply(kernel, new Change.CreateLink(bridge, "bridge", Ipv4.ANY));
            if (refusesRouters(bridge)) {
                apply(kernel, new Change.SetUp(bridge));
            }
            return "created " + bridge;
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    /**
     * Makes the bridge ignore IPv6 router advertisements, so that no container or VM can become the host's router.
     * Returns false if that fails; the bridge must then stay down until the agent runs.
     */
    private static boolean refusesRouters(String bridge) {
        String sysctl = ProcFiles.acceptRa(bridge);
        try {
            if (ProcFiles.read(sysctl).orElse(0) != 0) {
                ProcFiles.write(sysctl, 0);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    static void apply(Kernel kernel, Change change) throws KernelException, ExitException {
        for (Failure failure : kernel.apply(List.of(change))) {
            throw ExitException.of(failure.errno(), failure.toString());
        }
    }
}
