package io.onlink.linux.nft;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.NetlinkException;

/** Constants of nf_tables. Each group names its header below {@code include/uapi/linux}. */
public final class NftUapi {
    /** {@code sizeof(struct nfgenmsg)}. */
    public static final int NFGENMSG_BYTES = 4;

    /** Longest name accepted, in bytes ({@code NFT_NAME_MAXLEN}). */
    public static final int MAX_NAME_BYTES = 256;

    // netfilter/nfnetlink.h
    public static final int NFNL_SUBSYS_NFTABLES = 10;
    public static final int NFNL_MSG_BATCH_BEGIN = 0x10;
    public static final int NFNL_MSG_BATCH_END = 0x11;
    public static final int NFNLGRP_NFTABLES = 7;

    // netfilter/nf_tables.h: messages, with NFNL_SUBSYS_NFTABLES in the upper byte
    public static final int NFT_MSG_NEWTABLE = 0xa00;
    public static final int NFT_MSG_GETTABLE = 0xa01;
    public static final int NFT_MSG_DELTABLE = 0xa02;
    public static final int NFT_MSG_NEWCHAIN = 0xa03;
    public static final int NFT_MSG_GETCHAIN = 0xa04;
    public static final int NFT_MSG_DELCHAIN = 0xa05;
    public static final int NFT_MSG_NEWRULE = 0xa06;
    public static final int NFT_MSG_GETRULE = 0xa07;
    public static final int NFT_MSG_DELRULE = 0xa08;
    public static final int NFT_MSG_NEWSET = 0xa09;
    public static final int NFT_MSG_GETSET = 0xa0a;
    public static final int NFT_MSG_DELSET = 0xa0b;
    public static final int NFT_MSG_NEWSETELEM = 0xa0c;
    public static final int NFT_MSG_GETSETELEM = 0xa0d;
    public static final int NFT_MSG_DELSETELEM = 0xa0e;
    public static final int NFT_MSG_NEWGEN = 0xa0f;
    public static final int NFT_MSG_GETGEN = 0xa10;
    public static final int NFT_MSG_NEWOBJ = 0xa12;
    public static final int NFT_MSG_GETOBJ = 0xa13;

    /** NFTA_TABLE_NAME, NFTA_CHAIN_TABLE, NFTA_RULE_TABLE and so on: the same number in all of them. */
    public static final int NFTA_TABLE = 1;

    public static final int NFTA_TABLE_FLAGS = 2;
    public static final int NFTA_TABLE_USE = 3;
    public static final int NFTA_TABLE_HANDLE = 4;
    public static final int NFTA_CHAIN_NAME = 3;
    public static final int NFTA_CHAIN_HOOK = 4;
    public static final int NFTA_CHAIN_POLICY = 5;
    public static final int NFTA_CHAIN_USE = 6;
    public static final int NFTA_CHAIN_TYPE = 7;
    public static final int NFTA_CHAIN_COUNTERS = 8;
    public static final int NFTA_HOOK_HOOKNUM = 1;
    public static final int NFTA_HOOK_PRIORITY = 2;
    public static final int NFTA_RULE_CHAIN = 2;
    public static final int NFTA_RULE_HANDLE = 3;
    public static final int NFTA_RULE_EXPRESSIONS = 4;
    public static final int NFTA_LIST_ELEM = 1;
    public static final int NFTA_EXPR_NAME = 1;
    public static final int NFTA_EXPR_DATA = 2;
    public static final int NFTA_SET_NAME = 2;
    public static final int NFTA_SET_FLAGS = 3;
    public static final int NFTA_SET_KEY_TYPE = 4;
    public static final int NFTA_SET_KEY_LEN = 5;
    public static final int NFTA_SET_DATA_TYPE = 6;
    public static final int NFTA_SET_DESC = 9;
    public static final int NFTA_SET_ID = 10;
    public static final int NFTA_SET_TIMEOUT = 11;
    public static final int NFTA_SET_USERDATA = 13;
    public static final int NFTA_SET_EXPR = 17;
    public static final int NFTA_SET_DESC_SIZE = 1;
    public static final int NFTA_SET_ELEM_LIST_SET = 2;
    public static final int NFTA_SET_ELEM_LIST_ELEMENTS = 3;
    public static final int NFTA_SET_ELEM_LIST_SET_ID = 4;
    public static final int NFTA_SET_ELEM_KEY = 1;
    public static final int NFTA_SET_ELEM_DATA = 2;
    public static final int NFTA_SET_ELEM_FLAGS = 3;
    public static final int NFTA_SET_ELEM_EXPR = 7;
    public static final int NFTA_SET_ELEM_KEY_END = 10;
    public static final int NFTA_DATA_VALUE = 1;
    public static final int NFTA_DATA_VERDICT = 2;
    public static final int NFTA_VERDICT_CODE = 1;
    public static final int NFTA_VERDICT_CHAIN = 2;
    public static final int NFTA_OBJ_NAME = 2;
    public static final int NFTA_OBJ_TYPE = 3;
    public static final int NFTA_OBJ_DATA = 4;
    public static final int NFTA_COUNTER_BYTES = 1;
    public static final int NFTA_COUNTER_PACKETS = 2;
    public static final int NFTA_GEN_ID = 1;

    // netfilter/nf_tables.h: attributes of expressions
    public static final int NFTA_META_DREG = 1;
    public static final int NFTA_META_KEY = 2;
    public static final int NFTA_META_SREG = 3;
    public static final int NFTA_PAYLOAD_DREG = 1;
    public static final int NFTA_PAYLOAD_BASE = 2;
    public static final int NFTA_PAYLOAD_OFFSET = 3;
    public static final int NFTA_PAYLOAD_LEN = 4;
    static final int NFTA_PAYLOAD_SREG = 5;
    static final int NFTA_PAYLOAD_CSUM_TYPE = 6;
    static final int NFTA_PAYLOAD_CSUM_OFFSET = 7;
    static final int NFTA_PAYLOAD_CSUM_FLAGS = 8;
    static final int NFT_PAYLOAD_CSUM_INET = 1;
    static final int NFT_PAYLOAD_L4CSUM_PSEUDOHDR = 1;
    public static final int NFTA_BITWISE_SREG = 1;
    public static final int NFTA_BITWISE_DREG = 2;
    public static final int NFTA_BITWISE_LEN = 3;
    public static final int NFTA_BITWISE_MASK = 4;
    public static final int NFTA_BITWISE_XOR = 5;
    public static final int NFTA_CMP_SREG = 1;
    public static final int NFTA_CMP_OP = 2;
    public static final int NFTA_CMP_DATA = 3;
    public static final int NFTA_LOOKUP_SET = 1;
    public static final int NFTA_LOOKUP_SREG = 2;
    public static final int NFTA_LOOKUP_DREG = 3;
    public static final int NFTA_LOOKUP_SET_ID = 4;
    public static final int NFTA_DYNSET_SET_NAME = 1;
    public static final int NFTA_DYNSET_OP = 3;
    public static final int NFTA_DYNSET_SREG_KEY = 4;
    public static final int NFTA_OBJREF_IMM_TYPE = 1;
    public static final int NFTA_OBJREF_IMM_NAME = 2;
    public static final int NFTA_IMMEDIATE_DREG = 1;
    public static final int NFTA_IMMEDIATE_DATA = 2;
    public static final int NFTA_BITWISE_OP = 6;
    public static final int NFTA_LOOKUP_FLAGS = 5;
    public static final int NFTA_RANGE_SREG = 1;
    public static final int NFTA_RANGE_OP = 2;
    public static final int NFTA_RANGE_FROM_DATA = 3;
    public static final int NFTA_RANGE_TO_DATA = 4;
    public static final int NFTA_CT_DREG = 1;
    public static final int NFTA_CT_KEY = 2;
    public static final int NFTA_NAT_TYPE = 1;
    public static final int NFTA_NAT_FAMILY = 2;
    public static final int NFTA_NAT_REG_ADDR_MIN = 3;
    public static final int NFTA_NAT_REG_ADDR_MAX = 4;
    public static final int NFTA_NAT_FLAGS = 7;
    public static final int NFTA_FIB_DREG = 1;
    public static final int NFTA_FIB_RESULT = 2;
    public static final int NFTA_FIB_FLAGS = 3;
    public static final int NFTA_TARGET_NAME = 1;
    public static final int NFTA_MATCH_NAME = 1;
    public static final int NFTA_MATCH_REV = 2;
    public static final int NFTA_MATCH_INFO = 3;

    // netfilter/nf_tables.h: values
    public static final int NFT_SET_ANONYMOUS = 1;
    public static final int NFT_SET_CONSTANT = 2;
    public static final int NFT_SET_INTERVAL = 4;
    public static final int NFT_SET_MAP = 8;
    public static final int NFT_SET_TIMEOUT = 0x10;
    public static final int NFT_SET_EVAL = 0x20;
    public static final int NFT_SET_ELEM_INTERVAL_END = 1;
    public static final int NFT_OBJECT_COUNTER = 1;
    public static final int NFT_DYNSET_OP_UPDATE = 1;
    public static final int NFT_DATA_VERDICT = 0xffffff00;
    public static final int NFT_CONTINUE = -1;
    public static final int NFT_BREAK = -2;
    public static final int NFT_JUMP = -3;
    public static final int NFT_GOTO = -4;
    public static final int NFT_RETURN = -5;
    public static final int NFT_LOOKUP_F_INV = 1;
    public static final int NFT_CT_STATE = 0;
    static final int NFT_CT_DIRECTION = 1;
    public static final int NFT_CT_STATUS = 2;
    public static final int NFT_NAT_SNAT = 0;
    public static final int NFT_FIB_RESULT_OIF = 1;
    public static final int NFT_FIB_RESULT_OIFNAME = 2;
    public static final int NFT_FIB_RESULT_ADDRTYPE = 3;
    public static final int NFTA_FIB_F_SADDR = 1;
    public static final int NFTA_FIB_F_DADDR = 2;
    public static final int NFTA_FIB_F_IIF = 8;
    public static final int NFT_REG_VERDICT = 0;
    public static final int NFT_REG_1 = 1;
    public static final int NFT_REG_4 = 4;
    public static final int NFT_REG32_00 = 8;
    public static final int NFT_REG32_01 = 9;
    public static final int NFT_PAYLOAD_NETWORK_HEADER = 1;
    public static final int NFT_PAYLOAD_TRANSPORT_HEADER = 2;
    public static final int NFT_META_PRIORITY = 2;
    public static final int NFT_META_MARK = 3;
    public static final int NFT_META_IIF = 4;
    public static final int NFT_META_OIF = 5;
    public static final int NFT_META_IIFNAME = 6;
    public static final int NFT_META_OIFNAME = 7;
    public static final int NFT_META_IIFTYPE = 8;
    public static final int NFT_META_NFPROTO = 15;
    public static final int NFT_META_L4PROTO = 16;
    public static final int NFT_META_IIFKIND = 26;

    // netfilter/nf_conntrack_common.h, netfilter/nf_nat.h
    public static final int NF_CT_STATE_INVALID = 1;
    public static final int NF_CT_STATE_RELATED = 1 << 2;
    public static final int NF_CT_STATE_NEW = 1 << 3;
    static final int IP_CT_DIR_REPLY = 1;
    public static final int IPS_SEEN_REPLY = 1 << 1;
    public static final int IPS_DST_NAT = 1 << 5;
    public static final int NF_NAT_RANGE_MAP_IPS = 1;

    // if_arp.h
    public static final int ARPHRD_TUNNEL = 768;

    // netfilter.h, netfilter_ipv4.h
    public static final int NFPROTO_INET = 1;
    public static final int NFPROTO_IPV4 = 2;
    public static final int NFPROTO_IPV6 = 10;
    public static final int NF_DROP = 0;
    public static final int NF_ACCEPT = 1;
    public static final int NF_INET_PRE_ROUTING = 0;
    public static final int NF_INET_LOCAL_IN = 1;
    public static final int NF_INET_FORWARD = 2;
    public static final int NF_INET_LOCAL_OUT = 3;
    public static final int NF_INET_POST_ROUTING = 4;

    // Key types of the nft command. The kernel only stores them.
    public static final int TYPE_INTEGER = 4;
    public static final int TYPE_IPADDR = 7;
    public static final int TYPE_IP6ADDR = 8;
    static final int TYPE_INET_PROTOCOL = 12;
    static final int TYPE_INET_SERVICE = 13;
    public static final int TYPE_MARK = 19;
    public static final int TYPE_IFNAME = 41;
    public static final int TYPE_IPADDR_MARK = (TYPE_IPADDR << 6) | TYPE_MARK;

    /** NFTNL_UDATA_SET_KEYBYTEORDER of libnftnl: without it, nft prints integers in the wrong byte order. */
    public static final int UDATA_SET_KEYBYTEORDER = 0;

    /** BYTEORDER_HOST_ENDIAN of the nft command. */
    public static final int BYTEORDER_HOST_ENDIAN = 1;

    /** BYTEORDER_BIG_ENDIAN of the nft command. */
    public static final int BYTEORDER_BIG_ENDIAN = 2;

    private NftUapi() {}

    /** The text in the attribute of a type, such as the name of a chain. Empty if it is missing. */
    public static String findName(AttributeReader attributes, int type) throws NetlinkException {
        return attributes.find(type) ? attributes.text(MAX_NAME_BYTES) : "";
    }
}
