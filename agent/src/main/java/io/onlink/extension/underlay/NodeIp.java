package io.onlink.extension.underlay;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.RejoinFile;
import io.onlink.core.state.StateFile;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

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

    /** Returns the node IP, as configured or as detected from the route to a seed. It may wait for DNS. */
    public static Optional<Ipv4> of(Config config, Dump dump, LinuxKernel kernel) throws KernelException {
        if (config.nodeIp().isPresent()) {
            return config.nodeIp();
        }
        Optional<SeedLookup.Found> seed = SeedLookup.system().first(config.seeds());
        Ipv4 target = seed.isPresent()
                ? seed.get().address()
                : routeToPreviousPeer(config, dump, kernel)
                        .map(Map.Entry::getKey)
                        .orElse(ELSEWHERE);
        Optional<Ipv4> source = sourceFor(target, dump, kernel);
        return source.isPresent() && config.sharedNat()
                ? Optional.of(NetworkCard.address(target, source.get(), kernel, dump, NetworkCard.stored(config)))
                : source;
    }

    /** Returns the address of a peer from the agent's last run, and the source address of the route to that peer. */
    public static Optional<Map.Entry<Ipv4, Ipv4>> routeToPreviousPeer(Config config, Dump dump, LinuxKernel linux)
            throws KernelException {
        Map<Ipv4, Ipv4> sources = new LinkedHashMap<>();
        for (Advertisement advert : PeerCacheFile.readIfAllowed(config.stateDir())) {
            sourceFor(advert.nodeIp(), dump, linux).ifPresent(source -> sources.put(advert.nodeIp(), source));
        }
        if (sources.isEmpty() && Files.isReadable(StateFile.PLACES.in(config.stateDir()))) {
            // After this host has left the mesh, its stored list of peers is empty, but the file that it keeps for
            // joining again still lists members.
            for (Contact member : RejoinFile.read(config.stateDir())) {
                sourceFor(member.ip(), dump, linux).ifPresent(source -> sources.put(member.ip(), source));
            }
        }
        return mostFrequent(sources);
    }

    /**
     * Returns an entry of {@code sources} with the most frequent source address. The majority decides, because a single
     * peer's address may fall into a local network of this host, such as that of docker0. An entry whose key equals its
     * value describes this host itself, and is ignored.
     *
     * @param sources a map from each peer's address to the source address of this host's route to that peer
     */
    public static Optional<Map.Entry<Ipv4, Ipv4>> mostFrequent(Map<Ipv4, Ipv4> sources) {
        List<Map.Entry<Ipv4, Ipv4>> others = sources.entrySet().stream()
                .filter(route -> !route.getKey().equals(route.getValue()))
                .toList();
        Map<Ipv4, Long> counts =
                others.stream().collect(Collectors.groupingBy(Map.Entry::getValue, Collectors.counting()));
        return others.stream().max(Comparator.comparingLong(route -> counts.getOrDefault(route.getValue(), 0L)));
    }

    /**
     * Returns the source address of the route to {@code host}. If that address can move between hosts, as with
     * keepalived, a fixed address of the same interface is preferred.
     */
    public static Optional<Ipv4> sourceFor(Ipv4 host, Dump dump, LinuxKernel linux) throws KernelException {
        return linux.sourceFor(host).filter(Ipv4::isUnicast).map(source -> LinkPlan.fixedAddress(dump, source));
    }
}
