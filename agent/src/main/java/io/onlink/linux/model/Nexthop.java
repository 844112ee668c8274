package io.onlink.linux.model;

import io.onlink.base.inet.Ipv4;

/**
 * One of our nexthop objects (Linux 5.3, {@code include/uapi/linux/nexthop.h}).
 *
 * @param id unique in the network namespace, 1 to 2^32-1
 * @param gateway the peer's node IP
 * @param intact whether its device is the tunnel and its flag onlink is set; always true for a desired one
 */
public record Nexthop(long id, Ipv4 gateway, boolean intact) implements Comparable<Nexthop> {
    @Override
    public int compareTo(Nexthop other) {
        return Long.compare(id, other.id);
    }

    /** As {@code ip nexthop} prints it, without the device. */
    @Override
    public String toString() {
        return "id " + id + " via " + gateway + (intact ? "" : " (altered)");
    }
}
