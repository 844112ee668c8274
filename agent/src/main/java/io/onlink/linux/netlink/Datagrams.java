package io.onlink.linux.netlink;

import io.onlink.linux.model.KernelException;

/** Sends datagrams to the kernel and receives its answers. Tests replace it with a scripted kernel. */
public interface Datagrams extends AutoCloseable {
    /** Opens a new socket. {@link NetlinkConnection} calls it again after an error. */
    interface Source {
        Datagrams open() throws KernelException;
    }

    /** The netlink port ID of this socket ({@code nl_pid}, netlink(7)). */
    int port();

    /** Sends the first {@code length} bytes of the block as one datagram. */
    void send(LibC.Block message, int length) throws KernelException;

    /**
     * Receives one datagram.
     *
     * @return the datagram's length, which exceeds the block's if the datagram was truncated; or the negated errno
     */
    int receive(LibC.Block into, int flags);

    @Override
    void close();
}
