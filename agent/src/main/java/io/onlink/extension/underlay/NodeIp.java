package io.onlink.extension.underlay;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.Optional;

/** Commands find this host's node IP with this class, because they cannot rely on a running agent. */
public final class NodeIp {
    /** This address is reserved for documentation (RFC 5737), so the route to it is the default route. */
    public static final Ipv4 ELSEWHERE = Ipv4.parse("192.0.2.1");

    private NodeIp() {}

    /** Returns the node IP, as configured or as the agent would detect it from the kernel's routes. */
    public static Optional<Ipv4> of(Config config) throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            return of(config, kernel.dump(), kernel);
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    /** Returns the node IP, as configured or as detected from the route to a seed. Seeds with DNS names are ignored. */
    public static Optional<Ipv4> of(Config config, Dump dump, LinuxKernel kernel) throws KernelException {
        Ipv4 target = config.seeds().stream()
                .flatMap(seed -> seed.address().stream())
                .findFirst()
                .orElse(ELSEWHERE);
        if (config.nodeIp().isPresent()) {
            return config.nodeIp();
        }
        Optional<Ipv4> source = sourceFor(target, dump, kernel);
        return source.isPresent() && config.sharedNat()
                ? Optional.of(NetworkCard.address(target, source.get(), kernel, dump, NetworkCard.stored(config)))
                : source;
    }

    /**
     * Returns the source address of the route to {@code host}. If that address can move between hosts, as with
     * keepalived, a fixed address of the same interface is preferred.
     */
    public static Optional<Ipv4> sourceFor(Ipv4 host, Dump dump, LinuxKernel linux) throws KernelException {
        return linux.sourceFor(host).filter(Ipv4::isUnicast).map(source -> LinkPlan.fixedAddress(dump, source));
    }
}
