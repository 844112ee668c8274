package io.onlink.host.preflight;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Prefix;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Fits the default of {@code overlay-cidr} to this host, which the reader of the settings cannot look at. */
public final class DefaultOverlay {
    private DefaultOverlay() {}

    /**
     * Returns the subnets of the peers that earlier runs have routed to, if the default overlay of a fixed subnet would
     * refuse any of them. Otherwise it returns none.
     */
    public static List<Prefix> peersOutside(Config config) {
        // The start reports a state directory that this user may not read.
        if (config.hasChosenOverlay() || !(Files.notExists(config.stateDir()) || Files.isReadable(config.stateDir()))) {
            return List.of();
        }
        StateDirectory state = StateDirectory.of(config.stateDir());
        Set<Prefix> overlay = Set.copyOf(config.overlay());
        List<Prefix> routed = ListFile.subnets(state).last();
        if (routed.isEmpty()) {
            return inKernel(config)
                    .filter(dst -> !dst.isWithin(overlay) && !dst.isWithin(Set.copyOf(config.acceptLans())))
                    .toList();
        } else if (routed.stream().allMatch(dst -> dst.isWithin(overlay))) {
            return List.of();
        }
        // That file has LANs too, and the other two may have subnets that were refused.
        return Stream.concat(
                        PeerCacheFile.read(config.stateDir()).stream().flatMap(peer -> peer.subnets().stream()),
                        ListFile.reserved(state).last().stream().map(reserved -> reserved.subnet()))
                .filter(Set.copyOf(routed)::contains)
                .filter(dst -> !dst.isWithin(overlay))
                .toList();
    }

    /** The state directory may be lost. If the kernel cannot be read, the start reports that itself. */
    private static Stream<Prefix> inKernel(Config config) {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            return kernel.dump().table().routes().stream().map(Route::dst);
        } catch (KernelException e) {
            return Stream.empty();
        }
    }

    /**
     * Returns why this host must not begin to use a range that no user has named. It cannot choose another one by
     * itself, because all hosts need the same range.
     */
    public static Optional<String> objection(Config config, LinuxKernel kernel) throws KernelException {
        boolean takesRange = config.autoSubnet().isPresent() || config.masquerade() || config.overlayUnreachable();
        if (config.isSet(Setting.OVERLAY_CIDR) || !takesRange) {
            return Optional.empty();
        }
        List<Overlaps.Overlap> used = Overlaps.read(config, kernel).all();
        if (used.isEmpty()) {
            return Optional.empty();
        }
        Optional<Prefix> free =
                config.autoSubnet().isPresent() ? UsedNetworks.freePrefix(kernel, Path.of("/")) : Optional.empty();
        return Optional.of("overlay-cidr: the default " + used.get(0).overlay() + " contains "
                + used.get(0).used() + ", which this host already uses; give all hosts a range that none of them uses"
                + free.map(range -> ", such as: --overlay-cidr " + range).orElse(""));
    }
}
