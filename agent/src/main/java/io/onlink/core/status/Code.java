package io.onlink.core.status;

import java.util.List;
import java.util.Locale;

/**
 * All kinds of problem, causes before their symptoms. Each names the label of its line in {@code onlink status}, and the
 * causes that hide it. The table in docs/reference/codes.md is generated from this list.
 */
public enum Code {
    LOOP_HANGS(Doctor.FAILS, "loop", "a thread of the agent hangs"),
    REMOVED(Doctor.FAILS, "", "this host was removed from the mesh"),
    MODULE(Doctor.FAILS, "", "the kernel cannot load a module that the settings need"),
    NODE_IP(Doctor.FAILS, "", "this host has no IPv4 route to other hosts"),
    SETTINGS(
            Doctor.FAILS,
            "",
            "a setting does not fit this host's links and addresses, or the agent cannot read its files"),
    PORT(Doctor.FAILS, "", "another program uses the gossip port"),
    KERNEL(Doctor.FAILS, "trouble", "the kernel cannot be read, or refuses a change"),
    GUARD(Doctor.FAILS, "", "the kernel cannot filter tunnel packets", KERNEL),
    ACCESS(
            Doctor.FAILS,
            "",
            "the access rules cannot be written, are missing at boot, match no host, or do not stop a hostile member"),
    ENCRYPT(Doctor.FAILS, "encrypt", "this host cannot encrypt, or a setting weakens the encryption"),
    NAME_IN_USE(Doctor.FAILS, "name", "another host has this host's name"),
    WRONG_KEY(Doctor.FAILS, "trouble", "a mesh key was deleted, and no peer answers under a remaining one"),
    KEY_FILE(Doctor.FAILS, "", "the key file cannot be used, or there is none"),
    FIREWALL_GOSSIP(Doctor.FAILS, "host", "this host's firewall drops gossip"),
    FIREWALL_INPUT(Doctor.FAILS, "host", "this host's firewall drops tunnel packets"),
    SOURCE(Doctor.FAILS, "host", "tunnel packets leave with another source than the node IP"),
    RP_FILTER(Doctor.FAILS, "host", "strict reverse path filtering drops a peer's packets"),
    SHADOWED(Doctor.FAILS, "host", "another program's route or rule has priority over a route of the mesh"),
    HIDES_ROUTE(Doctor.FAILS, "host", "the mesh hides another program's route, a name server, or a server in use"),
    FORWARDING(Doctor.FAILS, "host", "IP forwarding is off"),
    FIREWALL_FORWARD(Doctor.FAILS, "host", "this host's firewall drops packets between the tunnel and its subnet"),
    FIREWALL_DNS(Doctor.FAILS, "host", "this host's firewall drops DNS or DHCP"),
    CONNTRACK(Doctor.FAILS, "host", "the connection tracking table is almost full"),
    NEIGHBOURS(Doctor.FAILS, "", "the kernel's neighbour table has overflowed in the last two minutes"),
    NETWORKD(Doctor.FAILS, "", "systemd-networkd manages a link of the mesh"),
    NETWORKMANAGER(Doctor.FAILS, "", "NetworkManager manages a link of the mesh"),
    MTU(Doctor.FAILS, "", "the setting `mtu` is too large for the underlay"),
    MASQUERADE(Doctor.FAILS, "", "the kernel cannot translate addresses"),
    ROUTE_CONFLICT(Doctor.FAILS, "trouble", "another program has a route to a peer's subnet"),
    OTHER_IPIP(Doctor.FAILS, "", "another program or an earlier mesh uses IPIP on this host"),
    OWN_CLAIM(Doctor.FAILS, "", "peers refuse this host's subnet or node IP", NAME_IN_USE),
    WORKLOAD(
            Doctor.FAILS,
            "workload",
            "something is wrong with the bridge, its containers or the CNI directory",
            OWN_CLAIM),
    NO_PROBES(Doctor.FAILS, "trouble", "this host cannot probe its peers", KERNEL),

    OVERLAY(Doctor.FAILS, "overlay", "`overlay-cidr` has no unreachable route"),
    UNJUDGED(Doctor.FAILS, "", "a check of this host was skipped"),
    HTTP_PORT(Doctor.PASSES, "http", "health, metrics or the control socket cannot be served"),
    STATE_DIR(Doctor.PASSES, "", "the state directory cannot be written"),
    SETTINGS_EDITED(Doctor.PASSES, "", "the settings or `authority.pub` were edited after the agent's start"),
    GRANT(Doctor.PASSES, "", "this host's grant lacks a LAN or an IPv6 subnet"),
    TOKEN(Doctor.PASSES, "", "a join token expires within a week, or does not work"),
    NAMES(Doctor.PASSES, "", "`/etc/hosts` does not have the present names of the hosts"),
    DNS(
            Doctor.FAILS,
            "",
            "a lookup fails, dnsmasq cannot run, a runtime does not answer, projects share a name, or Docker may"
                    + " assign the addresses of guests"),
    SERVICE(Doctor.PASSES, "", "the name of a service does not lead to all its instances"),

    KUBERNETES(Doctor.PASSES, "", "the API server cannot be used, or the Node has other prefixes than its agent"),
    PUBLIC_IP(
            Doctor.PASSES,
            "",
            "members see this host at another address than the one that it advertises",
            FIREWALL_GOSSIP),
    NO_SEED(Doctor.PASSES, "seeds", "no seed answers", FIREWALL_GOSSIP, RP_FILTER, PUBLIC_IP),
    NO_SUBNET(Doctor.PASSES, "", "this host or a new member cannot choose a subnet yet", NO_SEED),
    CHOOSING(Doctor.PASSES, "", "this host waits for objections to the subnet that it has chosen"),
    ISOLATED(
            Doctor.PASSES,
            "",
            "this host hears no other agent, or has lost all its lasting peers",
            WRONG_KEY,
            FIREWALL_GOSSIP,
            PUBLIC_IP),
    STARTING(Doctor.PASSES, "trouble", "the agent is not ready yet", NO_SUBNET, CHOOSING),
    LAN(Doctor.PASSES, "", "a LAN has no link, or gets no route on this host"),
    NO_UDP(
            Doctor.PASSES,
            "",
            "the UDP fallback is needed, but the module `fou` is not loaded, or the host is an unprivileged container"),

    NO_WIREGUARD(Doctor.PASSES, "", "WireGuard or a relay is needed, but this host lacks the module `wireguard`"),
    RELAY(Doctor.PASSES, "", "this host cannot relay for others, or has reached `relay-limit`"),
    RELAYED(Doctor.PASSES, "", "a peer is reached only through a relay"),
    CLAIM(Doctor.PASSES, "", "another host's subnet gets no route"),
    GUARD_DROPS(Doctor.PASSES, "", "a packet guard drops tunnel packets", SOURCE),
    DENIED(Doctor.PASSES, "", "no access rule allows a connection of the last ten minutes"),
    PEER_SILENT(Doctor.PASSES, "", "a member's agent does not answer", ISOLATED, FIREWALL_GOSSIP, PUBLIC_IP),
    HOSTS_GONE(Doctor.PASSES, "", "lasting hosts have lost their routes without leaving the mesh"),
    STALE_SEEDS(Doctor.PASSES, "", "no seed in the settings is a member"),
    RETIRED_KEY(Doctor.PASSES, "", "another address uses a retired mesh key"),
    UNCONFIRMED(Doctor.PASSES, "", "a host that joined just after a rotation has not shown the new key yet"),
    TOO_OLD_FOR_NAT(Doctor.PASSES, "", "a member is too old for the hosts behind shared NAT"),
    INDIRECT_ONLY(
            Doctor.PASSES,
            "",
            "a peer is heard only through other hosts",
            FIREWALL_GOSSIP,
            RP_FILTER,
            NEIGHBOURS,
            TOO_OLD_FOR_NAT),
    NOT_ENCRYPTED(
            Doctor.PASSES,
            "",
            "ESP does not pass, or only one of two hosts encrypts",
            FIREWALL_INPUT,
            ENCRYPT,
            INDIRECT_ONLY),
    NO_KEYS(
            Doctor.PASSES,
            "",
            "a pair that must encrypt waits for keys",
            NOT_ENCRYPTED,
            FIREWALL_GOSSIP,
            FIREWALL_INPUT,
            ENCRYPT),
    NO_TUNNEL(
            Doctor.PASSES,
            "",
            "gossip passes, but tunnel packets do not, or one way only",
            NAME_IN_USE,
            OWN_CLAIM,
            FIREWALL_INPUT,
            SOURCE,
            RP_FILTER,
            SHADOWED,
            NEIGHBOURS,
            GUARD_DROPS,
            NOT_ENCRYPTED),
    NOT_IN_EFFECT(
            Doctor.PASSES, "", "a setting asks for a carrier that some peer or family does not use", FIREWALL_INPUT),
    FAST_PATH(Doctor.PASSES, "", "the setting `fast-path` is on, but all packets take the normal path"),
    LOSSY(Doctor.PASSES, "", "many probes are lost", CONNTRACK, NEIGHBOURS),
    BLACK_HOLE(Doctor.PASSES, "", "large packets are lost without an ICMP error");

    /** What an error means for {@code onlink doctor}. It fails if the cause is certainly on this host, and can block the mesh. */
    private enum Doctor {
        FAILS,
        PASSES
    }

    private final Doctor doctor;
    private final String line;
    private final String meaning;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<Code> causes;

    Code(Doctor doctor, String line, String meaning, Code... causes) {
        this.doctor = doctor;
        this.line = line;
        this.meaning = meaning;
        this.causes = List.of(causes);
    }

    /** The name in JSON, in metrics and in {@code onlink doctor}. Both kinds of firewall rule for input have the same. */
    public String label() {
        return this == NODE_IP
                ? "node-ip"
                : (this == FIREWALL_GOSSIP || this == FIREWALL_DNS ? FIREWALL_INPUT : this)
                        .name()
                        .toLowerCase(Locale.ROOT);
    }

    /** The label of the line that repeats it among the facts of {@code onlink status}; empty if there is none. */
    public String line() {
        return line;
    }

    public String meaning() {
        return meaning;
    }

    /** The codes that hide this one, if they are about this host or about the same peer. */
    public List<Code> causes() {
        return causes;
    }

    /** Whether the cause is certainly on this host, and can block the mesh. */
    public boolean isLocal() {
        return doctor == Doctor.FAILS;
    }

    /** Whether the checks of the host find it. These are the kinds of {@code onlink_host_obstacles}. */
    public boolean isObstacle() {
        return line.equals("host");
    }

    /** A problem of this host that a person has to act on. The text says what is wrong. */
    public Problem error(String text) {
        return new Problem(this, false, "", text, "", "");
    }

    /** A problem of this host that may be intended, or with which packets pass anyway. */
    public Problem note(String text) {
        return error(text).asNote();
    }
}
