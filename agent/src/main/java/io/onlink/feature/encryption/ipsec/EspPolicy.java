package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Ipv4;

/**
 * Which packets must be encrypted: what {@code ip xfrm policy} shows.
 *
 * @param selector the packets; the kernel has at most one policy for each selector
 * @param template the state that they must use; SPI 0 stands for any of ours
 * @param block whether they are dropped instead
 */
public record EspPolicy(Selector selector, EspState template, boolean block) {
    /**
     * A set of packets. {@link Ipv4#ANY} and 0 match everything.
     *
     * @param out sent packets; otherwise received ones
     * @param protocol IP protocol number
     * @param mark the key of a vti link
     */
    public record Selector(boolean out, Ipv4 src, Ipv4 dst, int protocol, int srcPort, int dstPort, int mark) {}

    /** The peer's node IP; {@link Ipv4#ANY} if the policy is for strangers. */
    public Ipv4 peer() {
        return selector.out ? template.dst() : template.src();
    }

    /** Whether it is for the packets that test a new key. */
    boolean isTest() {
        return selector.srcPort != 0 && selector.dstPort != 0;
    }
}
