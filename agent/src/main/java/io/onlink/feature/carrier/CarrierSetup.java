package io.onlink.feature.carrier;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.Privileges;
import io.onlink.base.key.WireGuardKeyPair;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.DevicePlan;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Neighbours;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.Optional;

/** Finds the carriers that this host can use. It changes the kernel only through {@code kernel}. */
public record CarrierSetup(Config config, Kernel kernel, LinuxKernel linux) {
    /**
     * Returns the carriers that the settings select.
     *
     * @param guarded true if the packet guard is off, or can also check carriers other than plain IPIP
     * @throws ExitException if this host cannot provide the selected carriers
     */
    public Carriers carriers(TunnelSettings links, boolean guarded, WireGuardKeyPair keys, Neighbours neighbours)
            throws ExitException, KernelException {
        CarrierSettings settings = config.carriers();
        boolean always = settings.udp() == CarrierSettings.Udp.ALWAYS;
        if (always && !linux.hasUdpPorts()) {
            throw ExitException.unavailable(
                    Privileges.read().userNamespace()
                            ? "udp: always is impossible, because " + UdpModule.IN_CONTAINER + "; use wireguard: always"
                            : "udp: always needs the kernel module fou; load it,"
                                    + " or use wireguard: always if this kernel lacks it");
        }
        boolean wireGuardAlways = settings.wireGuard() == CarrierSettings.WireGuard.ALWAYS;
        boolean wireGuard =
                Selection.usesModule(config, Device.WIREGUARD) && (guarded || wireGuardAlways) && linux.hasWireGuard();
        if (wireGuardAlways && !wireGuard) {
            throw ExitException.unavailable(
                    "wireguard: always needs the kernel module wireguard, which Linux has since 5.6; run"
                            + " 'modprobe wireguard'");
        }
        Carriers carriers = Selection.of(new LocalHost(
                config,
                links,
                always || (guarded && config.probe() && linux.hasUdpPorts()),
                wireGuard ? Optional.of(keys) : Optional.empty(),
                neighbours));
        if (guarded) {
            return carriers;
        }
        if (!carriers.list().stream().allMatch(SharedIpip.class::isInstance)) {
            throw ExitException.config(
                    "guard: tc checks plain IPIP only; IPv6 subnets, direct, udp: always, wireguard: always and"
                            + " links: per-peer need guard: nftables, or guard: off and your own firewall");
        }
        // The guard uses tc, which can check only plain IPIP. So an earlier run's links of other types are deleted.
        for (Failure failure : kernel.apply(DevicePlan.deleteAll(kernel.dump()))) {
            throw ExitException.of(failure.errno(), failure.toString());
        }
        return carriers;
    }

    /**
     * Returns whether only the missing kernel module fou keeps this host from tunnelling over UDP as a fallback. {@code
     * guarded} is true if the packet guard is off or can check UDP tunnels.
     */
    public boolean waitsForUdp(boolean guarded) {
        return guarded && Selection.usesModule(config, "fou") && !linux.hasUdpPorts();
    }
}
