package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Ipv4;

/**
 * A security association, without its key: what {@code ip xfrm state} shows.
 *
 * @param src node IP of the sender
 * @param dst node IP of the receiver
 * @param spi names the key in packets
 * @param tunnel tunnel mode, for vti links; otherwise transport mode
 */
public record EspState(Ipv4 src, Ipv4 dst, int spi, boolean tunnel) {
    /**
     * The kernel's counters of a state.
     *
     * @param bytes encrypted, or decrypted and found authentic
     * @param added when the state was installed, in seconds since 1970; for display only
     */
    public record Usage(long bytes, long added) {}

    /** The end that is not this node. */
    Ipv4 peer(Ipv4 self) {
        return src.equals(self) ? dst : src;
    }
}
