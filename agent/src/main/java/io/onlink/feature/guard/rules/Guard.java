package io.onlink.feature.guard.rules;

import io.onlink.linux.model.KernelException;
import java.util.Set;

/**
 * The packet guard in the kernel. It stays when the agent ends: only {@link #remove} removes it.
 *
 * <p>{@link #counts} and {@link #droppedSources} are thread-safe. All other methods are for one thread at a time.
 */
public interface Guard extends AutoCloseable {
    /** Name of the back end in settings and metrics: {@code nftables} or {@code tc}. */
    String backend();

    /**
     * Tests whether the kernel supports this guard. The test does not affect any packet and leaves nothing behind.
     *
     * @throws KernelException if it does not, with what is missing
     */
    void probe() throws KernelException;

    /** Adapts the fixed rules to this host. Call it before the first {@link #read}. */
    default void fitTo(GuardedHost host) {}

    /**
     * Replaces the fixed rules in place, and keeps the peers and the counters. Other versions and other settings have other rules, and
     * a {@link GuardChange.Rewrite} can lose packets.
     *
     * @return false if the back end or the kernel cannot do that
     */
    default boolean renewRules() {
        return false;
    }

    /**
     * Reads the installed guard completely, rules and set elements.
     *
     * @throws KernelException if the kernel cannot be read
     */
    InstalledGuard read() throws KernelException;

    /**
     * Makes the change atomically.
     *
     * @throws KernelException if the kernel refuses it; nothing has changed then
     */
    void apply(GuardChange change) throws KernelException;

    /** Whether the back end can enforce the rules of carriers. */
    default boolean coversCarriers() {
        return false;
    }

    /**
     * Whether the kernel has exactly these rules for carriers.
     *
     * @throws KernelException if the kernel cannot be read
     */
    default boolean hasCarriers(CarrierTable table) throws KernelException {
        return table.rules().isEmpty();
    }

    /**
     * Replaces the rules for carriers atomically. The counters keep their values.
     *
     * @throws KernelException if the kernel refuses it, or unless {@link #coversCarriers}; nothing has changed then
     */
    default void replaceCarriers(CarrierTable table) throws KernelException {
        throw new KernelException(
                "the packet guard checks only plain IPIP with " + backend() + "; run 'onlink set guard=nftables'",
                "EOPNOTSUPP");
    }

    /**
     * Drops the packets that this host would forward into the mesh with one of these sources, unless they come from there. Only nftables
     * can do that. After a refusal, nothing is tried until the sources or the host's firewall change.
     *
     * @return whether the rules had to be written
     * @throws KernelException if the kernel refuses them
     */
    default boolean checkSources(OwnSources sources) throws KernelException {
        return false;
    }

    /**
     * Removes the guard, if there is one, and nothing of other programs.
     *
     * @throws KernelException if the kernel refuses it
     */
    void remove() throws KernelException;

    /**
     * Packet counters; {@link GuardCounts#NONE} if there is no guard.
     *
     * @param peers whether to read the traffic of each peer as well
     * @throws KernelException if the kernel cannot be read
     */
    GuardCounts counts(boolean peers) throws KernelException;

    /** Returns the handle of the nftables table that has the counters, or 0 without such a table. */
    default long tableHandle() throws KernelException {
        return 0;
    }

    /**
     * Sources of packets that were dropped as {@code stranger} or {@code spoofed} in the last minute. The number is
     * limited. Empty if the back end does not record them.
     *
     * @throws KernelException if the kernel cannot be read
     */
    default Set<DroppedSource> droppedSources() throws KernelException {
        return Set.of();
    }

    /**
     * Calls {@code changed} when another program changes the guard, until the result is closed. It runs on any thread
     * and must return quickly. Does nothing if the back end's changes are reported with those of links.
     *
     * @throws KernelException if the kernel's notifications are not available
     */
    default Watch watch(Runnable changed) throws KernelException {
        return () -> {};
    }

    /** A subscription to changes of the guard. */
    interface Watch extends AutoCloseable {
        @Override
        void close();
    }

    @Override
    void close();
}
