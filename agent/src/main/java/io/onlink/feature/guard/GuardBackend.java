package io.onlink.feature.guard;

import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.rules.CarrierTable;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.feature.guard.tc.TcGuard;
import io.onlink.linux.model.KernelException;
import java.util.List;
import java.util.Set;

/**
 * One kernel facility that can hold the packet guard.
 *
 * @param name as the setting {@code guard} calls it
 * @param source opens the guard of a tunnel
 */
public record GuardBackend(String name, Source source) {
    /** All backends, in the order in which {@code guard: auto} tries them. */
    public static final List<GuardBackend> ALL =
            List.of(new GuardBackend("nftables", NftGuard::open), new GuardBackend("tc", TcGuard::open));

    /** Errors of a kernel without the facility. nfnetlink without nf_tables answers EINVAL. */
    private static final Set<String> UNSUPPORTED = Set.of("EOPNOTSUPP", "EPROTONOSUPPORT", "EINVAL");

    /** Opens the guard of a tunnel. Changes nothing in the kernel. */
    public interface Source {
        Guard open(String tunnel) throws KernelException;
    }

    /**
     * Opens the guard and checks that the kernel supports it. Changes nothing in the kernel.
     *
     * @throws KernelException if this kernel lacks the facility or the permission is missing
     */
    public Guard probed(String tunnel) throws KernelException {
        Guard guard = source.open(tunnel);
        try {
            guard.probe();
            return guard;
        } catch (KernelException e) {
            guard.close();
            throw e;
        }
    }

    /** Whether any backend has a guard for this tunnel. */
    public static boolean isInstalled(String tunnel) throws KernelException {
        for (GuardBackend backend : ALL) {
            if (backend.installed(tunnel)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Removes the guard of this tunnel from every backend. Returns whether there was one.
     *
     * @throws KernelException if the kernel refuses to remove it
     */
    public static boolean removeAll(String tunnel) throws KernelException {
        boolean removed = false;
        for (GuardBackend backend : ALL) {
            removed |= backend.remove(tunnel);
        }
        return removed;
    }

    /** Removes this backend's guard. Returns whether there was one. */
    public boolean remove(String tunnel) throws KernelException {
        if (!installed(tunnel)) {
            return false;
        }
        try (Guard guard = source.open(tunnel)) {
            guard.remove();
            return true;
        }
    }

    private boolean installed(String tunnel) throws KernelException {
        try (Guard guard = source.open(tunnel)) {
            return guard.read().standing() != InstalledGuard.Standing.ABSENT || !guard.hasCarriers(CarrierTable.NONE);
        } catch (KernelException e) {
            if (UNSUPPORTED.contains(e.errno())) {
                return false;
            }
            throw e;
        }
    }
}
