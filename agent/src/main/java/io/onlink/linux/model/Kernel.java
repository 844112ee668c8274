package io.onlink.linux.model;

import java.util.List;

/** The operating system's network stack, as far as the agent needs it. For one thread at a time. */
public interface Kernel extends AutoCloseable {
    /**
     * Reads all links, addresses, and our routes and nexthop objects.
     *
     * @throws KernelException if any part could not be read completely
     */
    Dump dump() throws KernelException;

    /**
     * Applies the changes in order. If one is refused, the next ones are still applied.
     *
     * @return the refused changes
     * @throws KernelException if the connection to the kernel failed; some changes may have been applied
     */
    List<Failure> apply(List<Change> changes) throws KernelException;

    @Override
    void close();
}
