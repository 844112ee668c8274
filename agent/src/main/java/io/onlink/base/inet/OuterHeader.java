package io.onlink.base.inet;

/**
 * Options of the outer IPv4 header, with the values of ip-tunnel(8).
 *
 * @param ttl 1 to 255; 0 to inherit
 * @param tos a multiple of 4, up to 252; 1 to inherit
 * @param pmtudisc whether Don't Fragment is always set
 */
public record OuterHeader(int ttl, int tos, boolean pmtudisc) {
    /** What the kernel gives tunl0. */
    public static final OuterHeader DEFAULT = new OuterHeader(0, 0, false);

    @Override
    public String toString() {
        return "ttl " + (ttl == 0 ? "inherit" : ttl) + " tos "
                + (tos == 1 ? "inherit" : "0x" + Integer.toHexString(tos))
                + (pmtudisc ? " pmtudisc" : " nopmtudisc");
    }
}
