package io.onlink.linux.model;

import io.onlink.base.inet.Ip;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Details of links that a {@link Dump} does not contain. */
public interface Links {
    /** The link's index. It survives a rename, and a link that is created later under the same name has another. */
    OptionalInt index(String link) throws KernelException;

    /** The first name of the link that the kernel finds by this name, which may be an alternative one (Linux 5.5). */
    Optional<String> realName(String link) throws KernelException;

    /**
     * Something of another program that needs the link, such as {@code route 10.99.0.0/24 (protocol 4, table 254)} or
     * the port of a bridge; empty if there is nothing. IPv4 addresses do not count.
     *
     * @param ours addresses that an agent has added; before Linux 5.18 the kernel does not mark them
     */
    Optional<String> foreignUse(String link, Set<Ip> ours) throws KernelException;
}
