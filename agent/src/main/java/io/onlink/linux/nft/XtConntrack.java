package io.onlink.linux.nft;

/** The layout of {@code struct xt_conntrack_mtinfo3} in linux/netfilter/xt_conntrack.h: iptables' match of a state. */
public final class XtConntrack {
    public static final int REVISION = 3;
    public static final int BYTES = 168;

    // These are the offsets of fields with 16 bits.
    public static final int MATCH_FLAGS = 146;
    public static final int INVERT_FLAGS = 148;
    public static final int STATE_MASK = 150;

    public static final short FLAG_STATE = 1;

    /** iptables sets this flag for {@code -m state}, so that it can print the rule as it was given. */
    public static final short FLAG_STATE_ALIAS = 1 << 13;

    public static final short STATE_DNAT = 0x80;

    private XtConntrack() {}
}
