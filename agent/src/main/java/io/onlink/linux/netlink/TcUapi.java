package io.onlink.linux.netlink;

/** Constants of traffic control. Each group names its header below {@code include/uapi/linux}. */
public final class TcUapi {
    // rtnetlink.h
    public static final int RTM_NEWQDISC = 36;
    public static final int RTM_DELQDISC = 37;
    public static final int RTM_GETQDISC = 38;
    public static final int RTM_NEWTFILTER = 44;
    public static final int RTM_DELTFILTER = 45;
    public static final int RTM_GETTFILTER = 46;
    public static final int RTM_NEWACTION = 48;
    public static final int RTM_DELACTION = 49;
    public static final int RTM_GETACTION = 50;
    public static final int RTNLGRP_TC = 4;
    public static final int TCA_KIND = 1;
    public static final int TCA_OPTIONS = 2;
    public static final int TCA_CHAIN = 11;
    public static final int TCA_ACT_TAB = 1;

    // if.h
    public static final int IFF_LOOPBACK = 8;

    // if_ether.h
    public static final int ETH_P_ALL = 3;
    public static final int ETH_P_IP = 0x800;
    public static final int ETH_P_8021Q = 0x8100;
    public static final int ETH_P_8021AD = 0x88a8;

    // pkt_sched.h
    public static final int TC_H_CLSACT = 0xfffffff1;
    public static final int TC_H_INGRESS = 0xfffffff2;
    public static final int TC_H_EGRESS = 0xfffffff3;
    public static final int CLSACT_HANDLE = 0xffff0000;

    // pkt_cls.h
    public static final int TCA_U32_CLASSID = 1;
    public static final int TCA_U32_HASH = 2;
    public static final int TCA_U32_LINK = 3;
    public static final int TCA_U32_DIVISOR = 4;
    public static final int TCA_U32_SEL = 5;
    public static final int TCA_U32_ACT = 7;
    public static final int TC_U32_TERMINAL = 1;
    public static final int TC_U32_ROOT = 0xfff00000;
    public static final int TCA_ACT_KIND = 1;
    public static final int TCA_ACT_OPTIONS = 2;
    public static final int TCA_ACT_INDEX = 3;
    public static final int TCA_ACT_STATS = 4;
    public static final int TC_ACT_SHOT = 2;

    // tc_act/tc_gact.h, gen_stats.h
    public static final int TCA_GACT_PARMS = 2;
    public static final int TCA_STATS_BASIC = 1;
    public static final int TCA_STATS_PKT64 = 8;

    private TcUapi() {}
}
