package io.onlink.core.status;

import java.util.Locale;
import java.util.Set;

/**
 * All kinds of problem, causes before their symptoms. {@link Causes} says which ones hide others. The table in
 * docs/reference/codes.md is generated from this list.
 */
public enum Code {
    LOOP_HANGS(Doctor.FAILS, "loop", "a thread of the agent hangs"),
    REMOVED(Doctor.FAILS, "", "this host was removed from the mesh"),
    MODULE(Doctor.FAILS, "", "the kernel cannot load a module that the settings need"),
    NODE_IP(
            Doctor.FAILS,
            "",
            "this host has lost its node IP or the link of that address, or has no IPv4 route to other hosts"),
    ADDRESS_IN_USE(Doctor.PASSES, "", "two running hosts have the same node IP"),
    SETTINGS(
            Doctor.FAILS,
            "",
            "a setting does not fit this host's links and addresses, or the agent cannot read its files"),
    PORT(Doctor.FAILS, "", "another program uses the gossip port"),
    KERNEL(Doctor.FAILS, "trouble", "the kernel cannot be read, or refuses a change"),
    GUARD(Doctor.FAILS, "", "the kernel cannot filter tunnel packets"),
    ACCESS(
            Doctor.FAILS,
            "",
            "the access rules cannot be written, are missing at boot, match no host, or do not stop a hostile member"),
    ENCRYPT(
            Doctor.FAILS,
            "encrypt",
            "this host cannot encrypt, a setting weakens the encryption, or encryption slows other traffic"),
    NAME_IN_USE(Doctor.FAILS, "name", "another host has this host's name"),
    WRONG_KEY(Doctor.FAILS, "trouble", "a mesh key was deleted, and no peer answers under a remaining one"),
    KEY_FILE(Doctor.FAILS, "", "the key file cannot be used, or there is none"),
    FIREWALL_GOSSIP(Doctor.FAILS, "host", "this host's firewall drops gossip"),
    FIREWALL_INPUT(Doctor.FAILS, "host", "this host's firewall drops tunnel packets"),
    SOURCE(Doctor.FAILS, "host", "tunnel packets leave with another source than the node IP"),
    RP_FILTER(Doctor.FAILS, "host", "strict reverse path filtering drops a peer's packets"),
    SHADOWED(Doctor.FAILS, "host", "another program's route or rule has priority over a route of the mesh"),
    SHADOWED_NODE_IP(Doctor.FAILS, "host", "a rule leads the packets from the node IP away from the mesh"),
    HIDES_ROUTE(Doctor.FAILS, "host", "the mesh hides another program's route, a name server, or a server in use"),
    FORWARDING(Doctor.FAILS, "host", "IP forwarding is off"),
    FIREWALL_FORWARD(Doctor.FAILS, "host", "this host's firewall drops packets between the tunnel and its subnet"),
    FIREWALL_DNS(Doctor.FAILS, "host", "this host's firewall drops DNS or DHCP"),
    FIREWALL_PORT(Doctor.FAILS, "", "this host's firewall closes another port that the settings use"),
    CONNTRACK(Doctor.FAILS, "host", "the connection tracking table is almost full"),
    NEIGHBOURS(Doctor.FAILS, "", "the kernel's neighbour table has overflowed in the last two minutes"),
    NETWORKD(Doctor.FAILS, "", "systemd-networkd manages a link of the mesh"),
    NETWORKMANAGER(Doctor.FAILS, "", "NetworkManager manages a link of the mesh"),
    MTU(Doctor.FAILS, "", "the setting `mtu` is too large for the underlay"),
    MASQUERADE(Doctor.FAILS, "", "the kernel cannot translate addresses"),
    ROUTE_CONFLICT(Doctor.FAILS, "trouble", "another program has a route to a peer's subnet"),
    OTHER_IPIP(Doctor.FAILS, "", "another program or an earlier mesh uses IPIP on this host"),
    OWN_CLAIM(Doctor.FAILS, "", "peers refuse this host's subnet or node IP"),
    WORKLOAD(Doctor.FAILS, "workload", "something is wrong with the bridge, its containers or the CNI directory"),
    NO_PROBES(Doctor.FAILS, "trouble", "this host cannot probe its peers"),

    OVERLAY(Doctor.FAILS, "overlay", "`overlay-cidr` has no unreachable route, or has to be named"),
    UNJUDGED(Doctor.FAILS, "", "a check of this host was skipped"),
    HTTP_PORT(Doctor.PASSES, "http", "health, metrics or the control socket cannot be served"),
    STATE_DIR(Doctor.PASSES, "", "the state directory cannot be written"),
    SETTINGS_EDITED(Doctor.PASSES, "", "the settings or `authority.pub` were edited after the agent's start"),
    MESH_SETTINGS(
            Doctor.PASSES,
            "",
            "a value of `onlink set --all` is not in force on some host, was lost, or has to be issued again"),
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
    PUBLIC_IP(Doctor.PASSES, "", "members see this host at another address than the one that it advertises"),
    NO_SEED(Doctor.PASSES, "seeds", "no seed answers"),
    NO_SUBNET(Doctor.PASSES, "", "this host or a new member cannot choose a subnet yet"),
    CHOOSING(Doctor.PASSES, "", "this host waits for objections to the subnet that it has chosen"),
    ISOLATED(Doctor.PASSES, "", "this host hears no other agent, or has lost all its lasting peers"),
    STARTING(Doctor.PASSES, "trouble", "the agent is not ready yet"),
    LAN(Doctor.PASSES, "", "a LAN has no link, or gets no route on this host"),
    NO_UDP(
            Doctor.PASSES,
            "",
            "the UDP fallback is needed, but the module `fou` is not loaded, or the host is an unprivileged container"),

    NO_WIREGUARD(Doctor.PASSES, "", "WireGuard or a relay is needed, but this host lacks the module `wireguard`"),
    RELAY(Doctor.PASSES, "", "this host cannot relay for others, or has reached `relay-limit`"),
    RELAYED(Doctor.PASSES, "", "a peer is reached only through a relay"),
    CLAIM(Doctor.PASSES, "", "another host's subnet gets no route"),
    GUARD_DROPS(Doctor.PASSES, "", "a packet guard drops tunnel packets"),
    TRANSIT(Doctor.PASSES, "", "this host drops packets between its other networks, or cannot filter them"),
    DENIED(Doctor.PASSES, "", "no access rule allows a connection of the last ten minutes"),
    PEER_SILENT(Doctor.PASSES, "", "a member's agent does not answer"),
    HOSTS_GONE(Doctor.PASSES, "", "lasting hosts have lost their routes without leaving the mesh"),
    STALE_SEEDS(Doctor.PASSES, "", "no seed in the settings is a live member"),
    RETIRED_KEY(Doctor.PASSES, "", "another address uses a retired mesh key"),
    UNCONFIRMED(Doctor.PASSES, "", "a host that joined just after a rotation has not shown the new key yet"),
    OLD_AGENT(Doctor.PASSES, "", "a member runs an agent that is older than 0.8.0"),
    INDIRECT_ONLY(Doctor.PASSES, "", "a peer is heard only through other hosts"),
    NOT_ENCRYPTED(
            Doctor.PASSES, "", "a pair should encrypt, but ESP and WireGuard do not pass, or the peer cannot encrypt"),
    NO_KEYS(Doctor.PASSES, "", "a pair that must encrypt waits for keys"),
    NO_TUNNEL(Doctor.PASSES, "", "gossip passes, but tunnel packets do not, or one way only"),
    NOT_IN_EFFECT(Doctor.PASSES, "", "a setting asks for a carrier that some peer or family does not use"),
    FAST_PATH(Doctor.PASSES, "", "the setting `fast-path` is on, but all packets take the normal path"),
    LOSSY(Doctor.PASSES, "", "many probes are lost"),
    BLACK_HOLE(Doctor.PASSES, "", "large packets are lost without an ICMP error");

    /** Whether an error makes {@code onlink doctor} fail: only if it is surely this host's, and can block the mesh. */
    private enum Doctor {
        FAILS,
        PASSES
    }

    private final Doctor doctor;
    private final String line;
    private final String meaning;

    Code(Doctor doctor, String line, String meaning) {
        this.doctor = doctor;
        this.line = line;
        this.meaning = meaning;
    }

    /** Returns this code's name in JSON, metrics and {@code onlink doctor}. Some related codes share a name. */
    public String label() {
        return switch (this) {
            case NODE_IP -> "node-ip";
            case FIREWALL_GOSSIP, FIREWALL_DNS, FIREWALL_PORT -> FIREWALL_INPUT.label();
            case SHADOWED_NODE_IP -> SHADOWED.label();
            default -> name().toLowerCase(Locale.ROOT);
        };
    }

    /** Returns the label, such as "seeds", under which the status page prints such a problem; empty if it has none. */
    public String line() {
        return line;
    }

    public String meaning() {
        return meaning;
    }

    /**
     * Returns the codes of the errors that can cause this kind of problem. Such an error hides the problem from the
     * user, if the error is about this host or about the same peer as the problem.
     */
    public Set<Code> causes() {
        return Causes.of(this);
    }

    /** Returns whether the cause is surely on this host and can block the mesh. Such an error fails the doctor. */
    public boolean isLocal() {
        return doctor == Doctor.FAILS;
    }

    /**
     * Returns whether this code stands for something on this host that blocks packets, such as a firewall rule, a route
     * or a sysctl. The metric {@code onlink_host_obstacles} counts these problems.
     */
    public boolean isObstacle() {
        return line.equals("host");
    }

    /** Creates a problem of this host, with this code, that a person has to act on. The text says what is wrong. */
    public Problem error(String text) {
        return new Problem(this, false, "", text, "", "");
    }

    /** Creates a problem with this code that only informs: it may be intended, or packets pass anyway. */
    public Problem note(String text) {
        return error(text).asNote();
    }
}
