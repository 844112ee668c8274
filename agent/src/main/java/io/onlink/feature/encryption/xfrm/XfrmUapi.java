package io.onlink.feature.encryption.xfrm;

/** Constants of the kernel's headers linux/xfrm.h, linux/netlink.h, linux/in.h and linux/if_link.h. */
final class XfrmUapi {
    static final int NETLINK_XFRM = 6;
    static final int IPPROTO_ESP = 50;
    static final int XFRM_MSG_NEWSA = 16;
    static final int XFRM_MSG_DELSA = 17;
    static final int XFRM_MSG_GETSA = 18;
    static final int XFRM_MSG_NEWPOLICY = 19;
    static final int XFRM_MSG_DELPOLICY = 20;
    static final int XFRM_MSG_GETPOLICY = 21;
    static final int XFRM_MSG_UPDPOLICY = 25;
    static final int XFRM_MSG_NEWSPDINFO = 36;
    static final int XFRM_MSG_GETSPDINFO = 37;
    static final int XFRMA_SPD_IPV4_HTHRESH = 3;
    static final int XFRMA_TMPL = 5;
    static final int XFRMA_ALG_AEAD = 18;
    static final int XFRMA_MARK = 21;
    static final int XFRMA_REPLAY_ESN_VAL = 23;
    static final int XFRM_MODE_TRANSPORT = 0;
    static final int XFRM_MODE_TUNNEL = 1;
    static final int XFRM_STATE_ESN = 128;
    static final int XFRM_POLICY_IN = 0;
    static final int XFRM_POLICY_OUT = 1;
    static final int XFRM_POLICY_ALLOW = 0;
    static final int XFRM_POLICY_BLOCK = 1;
    static final int XFRM_POLICY_ICMP = 2;
    static final int XFRMNLGRP_SA = 3;
    static final int XFRMNLGRP_POLICY = 4;

    private XfrmUapi() {}
}
