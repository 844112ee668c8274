package io.onlink.linux.nft;

/** The names of the agent's tables in nf_tables. Later releases find the tables by them. */
public final class TableNames {
    public static final String GUARD = "onlink";
    public static final String SOURCES = "onlink-sources";
    public static final String NAT = "onlink-nat";
    public static final String RELAY = "onlink-relay";
    public static final String DNS = "onlink-dns";
    public static final String ACCESS = "onlink-access";

    private TableNames() {}
}
