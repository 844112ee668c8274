package io.onlink.linux.nft;

/** Constants of nf_tables. Each group names its header below {@code include/uapi/linux}. */
public final class NftUapi {
    // netfilter/nfnetlink.h
    static final int NFNL_SUBSYS_NFTABLES = 10;
    static final int NFNL_MSG_BATCH_BEGIN = 0x10;
    static final int NFNL_MSG_BATCH_END = 0x11;
    static final int NFNLGRP_NFTABLES = 7;

    // netfilter/nf_tables.h: messages, with NFNL_SUBSYS_NFTABLES in the upper byte
    static final int NFT_MSG_NEWTABLE = 0xa00;
    static final int NFT_MSG_GETTABLE = 0xa01;
    static final int NFT_MSG_DELTABLE = 0xa02;
    static final int NFT_MSG_NEWCHAIN = 0xa03;
    static final int NFT_MSG_GETCHAIN = 0xa04;
    static final int NFT_MSG_DELCHAIN = 0xa05;
    static final int NFT_MSG_NEWRULE = 0xa06;
    static final int NFT_MSG_GETRULE = 0xa07;
    static final int NFT_MSG_DELRULE = 0xa08;
    static final int NFT_MSG_NEWSET = 0xa09;
    static final int NFT_MSG_GETSET = 0xa0a;
    static final int NFT_MSG_DELSET = 0xa0b;
    static final int NFT_MSG_NEWSETELEM = 0xa0c;
    static final int NFT_MSG_GETSETELEM = 0xa0d;
    static final int NFT_MSG_DELSETELEM = 0xa0e;
    static final int NFT_MSG_NEWGEN = 0xa0f;
    static final int NFT_MSG_GETGEN = 0xa10;
    static final int NFT_MSG_NEWOBJ = 0xa12;
    static final int NFT_MSG_GETOBJ = 0xa13;

    /** NFTA_TABLE_NAME, NFTA_CHAIN_TABLE, NFTA_RULE_TABLE and so on: the same number in all of them. */
    static final int NFTA_TABLE = 1;

    static final int NFTA_TABLE_FLAGS = 2;
    static final int NFTA_TABLE_USE = 3;
    static final int NFTA_CHAIN_NAME = 3;
    static final int NFTA_CHAIN_HOOK = 4;
    static final int NFTA_CHAIN_POLICY = 5;
    static final int NFTA_CHAIN_USE = 6;
    static final int NFTA_CHAIN_TYPE = 7;
    static final int NFTA_HOOK_HOOKNUM = 1;
    static final int NFTA_HOOK_PRIORITY = 2;
    static final int NFTA_RULE_CHAIN = 2;
    static final int NFTA_RULE_HANDLE = 3;
    static final int NFTA_RULE_EXPRESSIONS = 4;
    static final int NFTA_LIST_ELEM = 1;
    static final int NFTA_EXPR_NAME = 1;
    static final int NFTA_EXPR_DATA = 2;
    static final int NFTA_SET_NAME = 2;
    static final int NFTA_SET_FLAGS = 3;
    static final int NFTA_SET_KEY_TYPE = 4;
    static final int NFTA_SET_KEY_LEN = 5;
    static final int NFTA_SET_DATA_TYPE = 6;
    static final int NFTA_SET_DESC = 9;
    static final int NFTA_SET_ID = 10;
    static final int NFTA_SET_TIMEOUT = 11;
    static final int NFTA_SET_USERDATA = 13;
    static final int NFTA_SET_EXPR = 17;
    static final int NFTA_SET_DESC_SIZE = 1;
    static final int NFTA_SET_ELEM_LIST_SET = 2;
    static final int NFTA_SET_ELEM_LIST_ELEMENTS = 3;
    static final int NFTA_SET_ELEM_LIST_SET_ID = 4;
    static final int NFTA_SET_ELEM_KEY = 1;
    static final int NFTA_SET_ELEM_DATA = 2;
    static final int NFTA_SET_ELEM_FLAGS = 3;
    static final int NFTA_SET_ELEM_EXPR = 7;
    static final int NFTA_SET_ELEM_KEY_END = 10;
    static final int NFTA_DATA_VALUE = 1;
    static final int NFTA_DATA_VERDICT = 2;
    static final int NFTA_VERDICT_CODE = 1;
    static final int NFTA_VERDICT_CHAIN = 2;
    static final int NFTA_OBJ_NAME = 2;
    static final int NFTA_OBJ_TYPE = 3;
    static final int NFTA_OBJ_DATA = 4;
    static final int NFTA_COUNTER_BYTES = 1;
    static final int NFTA_COUNTER_PACKETS = 2;
    static final int NFTA_GEN_ID = 1;

    // netfilter/nf_tables.h: attributes of expressions
    static final int NFTA_META_DREG = 1;
    static final int NFTA_META_KEY = 2;
    static final int NFTA_META_SREG = 3;
    static final int NFTA_PAYLOAD_DREG = 1;
    static final int NFTA_PAYLOAD_BASE = 2;
    static final int NFTA_PAYLOAD_OFFSET = 3;
    static final int NFTA_PAYLOAD_LEN = 4;
    static final int NFTA_BITWISE_SREG = 1;
    static final int NFTA_BITWISE_DREG = 2;
    static final int NFTA_BITWISE_LEN = 3;
    static final int NFTA_BITWISE_MASK = 4;
    static final int NFTA_BITWISE_XOR = 5;
    static final int NFTA_CMP_SREG = 1;
    static final int NFTA_CMP_OP = 2;
    static final int NFTA_CMP_DATA = 3;
    static final int NFTA_LOOKUP_SET = 1;
    static final int NFTA_LOOKUP_SREG = 2;
    static final int NFTA_LOOKUP_DREG = 3;
    static final int NFTA_LOOKUP_SET_ID = 4;
    static final int NFTA_DYNSET_SET_NAME = 1;
    static final int NFTA_DYNSET_OP = 3;
    static final int NFTA_DYNSET_SREG_KEY = 4;
    static final int NFTA_OBJREF_IMM_TYPE = 1;
    static final int NFTA_OBJREF_IMM_NAME = 2;
    static final int NFTA_IMMEDIATE_DREG = 1;
    static final int NFTA_IMMEDIATE_DATA = 2;
    static final int NFTA_PAYLOAD_SREG = 5;
    static final int NFTA_BITWISE_OP = 6;
    static final int NFTA_LOOKUP_FLAGS = 5;
    static final int NFTA_RANGE_SREG = 1;
    static final int NFTA_RANGE_OP = 2;
    static final int NFTA_RANGE_FROM_DATA = 3;
    static final int NFTA_RANGE_TO_DATA = 4;
    static final int NFTA_CT_DREG = 1;
    static final int NFTA_CT_KEY = 2;
    static final int NFTA_TARGET_NAME = 1;
    static final int NFTA_MATCH_NAME = 1;
    static final int NFTA_MATCH_REV = 2;
    static final int NFTA_MATCH_INFO = 3;

    // netfilter/nf_tables.h: values
    static final int NFT_SET_ANONYMOUS = 1;
    static final int NFT_SET_CONSTANT = 2;
    static final int NFT_SET_INTERVAL = 4;
    static final int NFT_SET_MAP = 8;
    static final int NFT_SET_TIMEOUT = 0x10;
    static final int NFT_SET_EVAL = 0x20;
    static final int NFT_SET_ELEM_INTERVAL_END = 1;
    static final int NFT_OBJECT_COUNTER = 1;
    static final int NFT_DYNSET_OP_UPDATE = 1;
    static final int NFT_DATA_VERDICT = 0xffffff00;
    static final int NFT_CONTINUE = -1;
    static final int NFT_BREAK = -2;
    static final int NFT_JUMP = -3;
    static final int NFT_GOTO = -4;
    static final int NFT_RETURN = -5;
    static final int NFT_LOOKUP_F_INV = 1;
    static final int NFT_CT_STATE = 0;
    static final int NFT_CT_STATUS = 2;
    static final int NFT_REG_VERDICT = 0;
    static final int NFT_REG_1 = 1;
    static final int NFT_REG_4 = 4;
    static final int NFT_REG32_00 = 8;
    static final int NFT_REG32_01 = 9;
    static final int NFT_PAYLOAD_NETWORK_HEADER = 1;
    static final int NFT_PAYLOAD_TRANSPORT_HEADER = 2;
    static final int NFT_META_PRIORITY = 2;
    static final int NFT_META_MARK = 3;
    static final int NFT_META_IIF = 4;
    static final int NFT_META_OIF = 5;
    static final int NFT_META_IIFNAME = 6;
    static final int NFT_META_OIFNAME = 7;
    static final int NFT_META_IIFTYPE = 8;
    static final int NFT_META_NFPROTO = 15;
    static final int NFT_META_L4PROTO = 16;
    static final int NFT_META_IIFKIND = 26;

    // if_arp.h
    public static final int ARPHRD_TUNNEL = 768;

    // netfilter.h, netfilter_ipv4.h
    static final int NFPROTO_INET = 1;
    static final int NFPROTO_IPV4 = 2;
    static final int NFPROTO_IPV6 = 10;
    static final int NF_DROP = 0;
    static final int NF_ACCEPT = 1;
    static final int NF_INET_PRE_ROUTING = 0;
    static final int NF_INET_LOCAL_IN = 1;
    static final int NF_INET_FORWARD = 2;
    static final int NF_INET_LOCAL_OUT = 3;
    static final int NF_INET_POST_ROUTING = 4;

    // Key types of the nft command. The kernel only stores them.
    static final int TYPE_INTEGER = 4;
    static final int TYPE_IPADDR = 7;
    static final int TYPE_IP6ADDR = 8;
    static final int TYPE_MARK = 19;
    static final int TYPE_IFNAME = 41;
    static final int TYPE_IPADDR_MARK = (TYPE_IPADDR << 6) | TYPE_MARK;

    /** NFTNL_UDATA_SET_KEYBYTEORDER of libnftnl: without it, nft prints integers in the wrong byte order. */
    static final int UDATA_SET_KEYBYTEORDER = 0;

    /** BYTEORDER_HOST_ENDIAN of the nft command. */
    static final int BYTEORDER_HOST_ENDIAN = 1;

    /** BYTEORDER_BIG_ENDIAN of the nft command. */
    static final int BYTEORDER_BIG_ENDIAN = 2;

    private NftUapi() {}
}
