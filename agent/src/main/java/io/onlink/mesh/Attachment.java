package io.onlink.mesh;

import io.onlink.inet.Prefix;
import java.util.List;

/**
 * The part of an advertisement that follows a node's links, and so changes while it runs.
 *
 * @param lans the existing networks that it offers and has a link to, ascending, at most {@value #MAX_LANS}
 * @param mtu of its tunnel, up to 65,535 bytes; 0 if it does not tell
 */
public record Attachment(List<Prefix> lans, int mtu) {
    /** Most LANs of one node. */
    public static final int MAX_LANS = 8;

    public static final Attachment NONE = new Attachment(List.of(), 0);

    public Attachment {
        if (lans.size() > MAX_LANS) {
            throw new IllegalArgumentException(lans.size() + " LANs are more than " + MAX_LANS);
        }
        if (mtu < 0 || mtu > 65_535) {
            throw new IllegalArgumentException("the MTU is not 0 to 65535");
        }
        lans = lans.stream().sorted().distinct().toList();
    }
}
