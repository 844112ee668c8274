package io.onlink.linux.nft;

/** The names of the agent's tables in nf_tables. Later releases find the tables by them. */
public final class TableNames {
    /** Drops tunnel packets that no peer may send. The family {@code ip} checks plain IPIP, and {@code inet} the other carriers. */
    public static final String GUARD = "onlink";
    /** Keeps machines outside the mesh from sending into it with the addresses of this host. */
    public static final String SOURCES = "onlink-sources";
    /** On a host with several networks, drops tunnel packets that come from a wrong one, or have a wrong source. */
    public static final String NICS = "onlink-nics";
    /** Translates addresses at the edge of the mesh, with {@code masquerade: true}. */
    public static final String NAT = "onlink-nat";
    /** Drops packets between the host's other networks, unless another program has made the host a router. */
    public static final String TRANSIT = "onlink-transit";
    /** Forwards the packets of hosts that use this host as their relay. */
    public static final String RELAY = "onlink-relay";
    /** Keeps machines on the underlay from the name server, with {@code dns: true}. */
    public static final String DNS = "onlink-dns";
    /** Counts or drops the connections that no access rule allows. */
    public static final String ACCESS = "onlink-access";

    private TableNames() {}
}
