package io.onlink.feature.carrier;

import io.onlink.base.error.Privileges;
import io.onlink.base.inet.Family;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Feature;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Outer;
import java.util.function.BooleanSupplier;

/** Waits for the module fou, which was missing at the start. The kernel does not load it on demand. */
public final class UdpModule implements Subsystem {
    public static final String IN_CONTAINER = "an unprivileged container cannot open the port for IPIP in UDP";

    private final BooleanSupplier loaded;
    private final Runnable restart;
    private volatile boolean needed;

    /** Calls {@code restart} after a pass at which {@code loaded} is true. */
    public UdpModule(BooleanSupplier loaded, Runnable restart) {
        this.loaded = loaded;
        this.restart = restart;
    }

    @Override
    public void afterPass(PassReport report) {
        needed = report.status().view().peers().stream()
                .anyMatch(peer -> peer.features().contains(Feature.UDP)
                        && report.paths().inUse(peer.name(), Family.IPV4) == Trial.FAILS);
        if (loaded.getAsBoolean()) {
            restart.run();
        }
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        if (needed && Privileges.read().userNamespace()) {
            to.problem(Code.NO_UDP.note(IN_CONTAINER));
        } else if (needed) {
            to.problem(Code.NO_UDP
                    .note("this host cannot try IPIP in UDP, because the module fou is not loaded")
                    .advise("load it, if this kernel has it. Otherwise only WireGuard can pass, on UDP port "
                            + Outer.WIREGUARD.port()));
        }
    }
}
