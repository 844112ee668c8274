package io.onlink.core.gossip.swim;

import io.onlink.base.inet.Ipv4;

/**
 * The gossip address of a member, and which run of its agent is meant.
 *
 * @param port the UDP and TCP port of gossip, 1 to 65535
 * @param boot the boot id of the run, or 0 for any run at this address
 */
public record Contact(Ipv4 ip, int port, long boot) {
    /** Returns this address and port with the boot id 0, which stands for any run of the agent. */
    public Contact anyBoot() {
        return boot == 0 ? this : new Contact(ip, port, 0);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Contact contact
                && contact.ip.equals(ip)
                && contact.port == port
                && contact.boot == boot;
    }

    @Override
    public int hashCode() {
        return 31 * (31 * ip.hashCode() + port) + Long.hashCode(boot);
    }

    @Override
    public String toString() {
        return ip + ":" + port + "~" + Long.toHexString(boot);
    }
}
