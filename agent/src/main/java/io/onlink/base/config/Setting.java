package io.onlink.base.config;

import static io.onlink.base.config.Scope.COMPARED;
import static io.onlink.base.config.Scope.INVITED;
import static io.onlink.base.config.Scope.USUALLY_EQUAL;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every setting of the agent. {@code GOSSIP_PORT} is the flag {@code --gossip-port}, the environment variable {@code
 * ONLINK_GOSSIP_PORT} and the YAML key {@code gossip-port}. Help texts, the example file and the table in the docs are
 * generated from this list.
 */
public enum Setting {
    NODE_NAME(
            Form.one("NAME", "", "the host name"),
            "This node's name, unique in the mesh: 1 to 63 characters of A-Z a-z 0-9 . _ -.",
            "Leave it out if every host has its own host name. Set it where hosts are clones of one image."),
    NODE_IP(
            Form.one("ADDRESS", "", "auto"),
            "This host's IPv4 address on the underlay. Peers send their tunnel packets to it.",
            "auto takes the source address of the route to the first seed that resolves, or else of the routes to most"
                    + " peers of the previous run. A node without seeds and peers takes that of the default route. Set it"
                    + " if that is not the address at which peers reach this host. Behind shared NAT, auto prefers the network card to a VPN."),
    PUBLIC_IP(
            Form.one("ADDRESS", "", "none"),
            "The address that a 1:1 NAT translates to this host's node IP. It is advertised in place of the node IP. With auto, the agent asks other members for it. shared is for a host behind a home router or a NAT gateway.",
            "auto or shared, as 'onlink join' writes it. Give the address on a first host in a cloud, if hosts outside its private network are to join."),
    PRIVATE_NETWORK(
            Form.one("NAME", "", "none"),
            "A name for this host's private network. Hosts with the same name ignore each other's public-ip. Up to 15 characters of A-Z a-z 0-9 . _ -.",
            "'onlink init' and 'onlink join' set it. It must be the same on all hosts of that network, and differ from that of any other."),
    SUBNET(
            Form.many("PREFIX", "", "auto if a seed is named"),
            "The network behind this node. Every peer routes it here. 1 to 64 IPv4 prefixes, or up to 16 prefixes"
                    + " if any is IPv6. Or auto: the agent chooses a free /24 of overlay-cidr, and a /64 if that"
                    + " has an IPv6 prefix, and keeps them. auto/26 chooses a /26, auto/80 a /80.",
            "auto, unless you plan the addresses yourself. Then give each node its own part of the overlay, such as"
                    + " 10.42.1.0/24, fd42:1::/64 or both. Subnets of different nodes must not overlap."),
    LAN(
            Form.many("PREFIX", "", "none"),
            "An existing network on a link of this host that it offers to the mesh; at most 8. Of several hosts that offer it, the"
                    + " one that joined first and has its link is the gateway.",
            "Such as 192.168.75.0/24, outside overlay-cidr. With masquerade, that network needs no route back. Other hosts need accept-lans."),
    ACCEPT_LANS(
            Form.many("PREFIX", "", "none").scope(INVITED, USUALLY_EQUAL),
            "The prefixes in which the LANs of other hosts must lie to get a route here; at most 64.",
            "The LANs that this host should reach through the mesh. It then also answers them through the mesh, so their machines can no"
                    + " longer reach its node IP."),
    SEED(
            Form.many("HOST[:PORT]", "", "none"),
            "A node through which this node joins the mesh: IPv4 address or DNS name, port 5114 unless given; at most"
                    + " 256.",
            "A DNS name with the node IPs of two or three long-lived nodes, or those addresses; the same on every node."
                    + " A load balancer or a virtual address does not work. The first node of a mesh needs none."),
    EPHEMERAL(
            Form.one("BOOLEAN", "", "false"),
            "Whether this host is short-lived. When it shuts down or dies, the other hosts forget it as if it had left.",
            "true on hosts that an autoscaler starts and ends. Their end then raises no alert, and does not stop a change of the mesh key."),
    OVERLAY_CIDR(
            Form.many("PREFIX", "", "10.50.0.0/16; with a fixed subnet, the /16 or /48 around it")
                    .scope(INVITED, COMPARED),
            "The prefixes in which all subnets of the mesh must lie; at most 64. A subnet outside them is refused,"
                    + " this node's own and a peer's.",
            "Name it on all hosts if another network uses the default, or if fixed subnets lie in several /16."),
    OVERLAY_UNREACHABLE(
            Form.one("BOOLEAN", "", "true with subnet: auto, otherwise false").scope(INVITED, USUALLY_EQUAL),
            "Whether packets for overlay-cidr that have no route into the mesh are refused. With false,"
                    + " those for unused addresses follow the default route, unencrypted. The subnet of a host that has"
                    + " left or died stays unreachable.",
            "true, if only this mesh uses overlay-cidr. A prefix that contains a node IP, a seed, the default gateway"
                    + " or a name server is left out."),
    MIN_PREFIX_LENGTH(
            Form.many("LENGTH", "bits", "8,48").scope(INVITED, COMPARED),
            "The shortest prefix length that a subnet may have: 0 to 32 for IPv4, 33 to 128 for IPv6, or one of"
                    + " each. A shorter one is refused, this node's own and a peer's.",
            "The prefix length of the largest subnet in the mesh, such as 24 or 24,64; the same on all nodes."),
    AUTHORITY(
            Form.one("FILE", "", "none").scope(COMPARED),
            "The public key of the authority that signs grants. If it is set, claims without a valid grant are"
                    + " refused. Absolute path, or none.",
            "Set it on every node after every node has its grant. With none, every holder of the mesh key is trusted."),
    GRANT(
            Form.one("FILE", "", "none"),
            "This node's grant, the output of 'onlink authority sign'. Absolute path, or none.",
            "Required if authority is set. The file is not secret."),
    BIND(
            Form.one("ADDRESS", "", "node-ip"),
            "The local address on which gossip listens.",
            "Leave it at node-ip. 0.0.0.0 listens on every address of the host."),
    GOSSIP_PORT(
            Form.one("PORT", "TCP and UDP port", "5114").scope(INVITED),
            "The port for gossip between nodes.",
            "Any free port, normally the same on all nodes. Open it for TCP and UDP, but only between the nodes."),
    KEY_FILE(
            Form.one("FILE", "", "/etc/onlink/key"),
            "The file with the mesh's keys, one per line as 'onlink keygen' prints them. Gossip is encrypted with the"
                    + " first key and decrypted with any of them.",
            "The same file on every node, owned by root, mode 600. The systemd service writes the key of a rotation"
                    + " to it; without the service, run 'onlink key save' before you copy it."),
    INSECURE(
            Form.one("BOOLEAN", "", "false").scope(INVITED),
            "Whether to run without a key file. Any host that reaches the gossip port can then change this host's"
                    + " routes.",
            "Leave it at false. Use true only for a trial on a network where you trust every host."),
    ACCEPT_KEYS(
            Form.one("BOOLEAN", "", "true, except in Kubernetes").scope(INVITED, COMPARED),
            "Whether 'onlink key rotate' and 'onlink remove' on any host may change this host's mesh key.",
            "false if another tool writes the key file. Otherwise every member can change the key, unless"
                    + " the mesh has an authority."),
    HTTP(
            Form.one("ADDRESS:PORT", "TCP port", "auto").scope(COMPARED),
            "The address on which health, metrics and the list of hosts for Prometheus are served over HTTP, or off."
                    + " auto serves port 5115 on loopback and the node IP, but only to members and this"
                    + " host's workloads. An address is open to anyone who reaches it.",
            "Leave it at auto. Use node-ip:5115 on all hosts if Prometheus runs outside the mesh."),
    METRICS_PEER_SERIES(
            Form.one("COUNT", "peers", "auto"),
            "Up to this number of peers, 0 to 10000, each peer has its own metrics; above it, only the worst"
                    + " ones have. auto is 128.",
            "Leave it at auto. A mesh of n nodes has about 10 n^2 such time series, and Prometheus must store them."),
    TUNNEL(
            Form.one("NAME", "", "tunl0"),
            "The IPIP tunnel interface: 1 to 15 characters of A-Z a-z 0-9 . _ -.",
            "Leave it at tunl0, which every kernel with the ipip module has. If another program uses tunl0, choose another"
                    + " name and set guard to off."),
    MTU(
            Form.one("SIZE", "bytes", "auto").scope(INVITED, USUALLY_EQUAL),
            "The tunnel's MTU in bytes, 68 to 65508. auto is the underlay's MTU minus 20 for the outer header.",
            "Leave it at auto. Set it if the path between nodes has a smaller MTU than the interface of the node IP."),
    BRIDGE(
            Form.one("NAME", "", "mybr0 with subnet: auto, otherwise none").scope(INVITED),
            "A bridge to create for workloads, with the first address of the first subnet of each IP version;"
                    + " none creates no bridge.",
            "With a fixed subnet, give a name such as mybr0 if the workloads have no network yet."),
    MASQUERADE(
            Form.one("BOOLEAN", "", "true with subnet: auto, otherwise false").scope(INVITED, USUALLY_EQUAL),
            "Whether to translate addresses at the edge of the mesh: packets from this node's subnets to the outside, and packets that"
                    + " this host sends or port-forwards into the mesh, get one of its addresses as source."
                    + " Machines outside the mesh then reach only published ports.",
            "true, unless the network has a route back to the subnets and must see the addresses of workloads."),
    FORWARD_RULES(
            Form.one("BOOLEAN", "", "auto").scope(INVITED, USUALLY_EQUAL),
            "Whether to keep rules in the FORWARD chain of iptables that accept packets from the mesh's links and the bridge, replies, and"
                    + " forwarded ports. auto is true on a host that runs Docker.",
            "Leave it at auto. Use true if another policy of DROP should not stop the mesh. Rules that drop"
                    + " packets still have priority."),
    NAMES(
            Form.one("BOOLEAN", "", "false").scope(INVITED, COMPARED),
            "Whether /etc/hosts has a line NAME.onlink for each host of the mesh. The systemd service keeps these lines in a marked block.",
            "true, unless another program writes /etc/hosts. A name server can read the file hosts in run-dir in any case."),
    DNS(
            Form.one("BOOLEAN", "", "false").scope(INVITED, USUALLY_EQUAL),
            "Whether dnsmasq answers at 169.254.114.53 for the hosts (HOST.onlink) and their workloads (NAME.HOST.onlink). Needs the systemd service, dnsmasq and an IPv4 subnet.",
            "true on all hosts, if containers or virtual machines should find each other by name."),
    DHCP(
            Form.one("BOOLEAN", "", "false"),
            "Whether guests on the bridge get an IPv4 address from the upper half of the subnet, and their names. Containers then use the lower half. Needs dns and bridge.",
            "true on hosts with virtual machines."),
    FAST_PATH(
            Form.one("BOOLEAN", "", "false"),
            "Whether eBPF programs let busy TCP and UDP connections between containers skip the bridge, netfilter and"
                    + " the tunnel link. Needs Linux 6.1, bridge, masquerade and plain IPIP.",
            "true if the CPU limits the traffic of containers, and no firewall rule counts or limits their packets."),
    SERVICE(
            Form.many("NAME", "", "none"),
            "A service that a program on this host offers; at most 32. On hosts with dns, NAME.onlink then leads to this host's address in the mesh.",
            "The same name on all hosts that run the program. Containers use an alias or a label instead."),
    SERVICE_HOSTS(
            Form.many("RULE", "", "none").scope(INVITED, COMPARED),
            "With an authority, the hosts that may offer a service besides those named SERVICE-*: SERVICE@HOSTS, in which * stands for any characters; at most 64.",
            "The same list on all hosts, such as redis@db-*."),
    CNI(
            Form.one("DIR", "", "none"),
            "A directory in which the agent maintains a CNI configuration for the bridge. Absolute path, or none."
                    + " Needs bridge.",
            "/etc/cni/net.d for Kubernetes and containerd."),
    KUBERNETES(
            Form.one("BOOLEAN", "", "false"),
            "Whether the agent runs in a pod and uses the API server: for seeds, to clear NetworkUnavailable, and to remove deleted Nodes.",
            "The Kubernetes manifests set it. The node-name must be that of the Node."),
    ENCRYPT(
            Form.one("WHEN", "", "auto").scope(INVITED, COMPARED),
            "Which traffic between nodes must be encrypted: auto (that with a public address), require (all), prefer"
                    + " (all, with plain text as the fallback) or off.",
            "The stricter value of two nodes counts. Firewalls must allow IP protocol 50 (ESP) or UDP port 5118."),
    ACCESS(
            Form.one("MODE", "", "off"),
            "Whether other hosts need a rule in allow to reach this host's subnets and LANs: off, count (only show what would be denied) or enforce. Needs the guard of nftables.",
            "Set count, add the rules that 'onlink status' names, and then set enforce. The node IP is not filtered."),
    ALLOW(
            Form.many("RULE", "", "none"),
            "An access rule, FROM:PORT or FROM:PORT@TO; at most 64. FROM and TO are node names, in which * stands for any characters, or prefixes. TO can also be a service, such as db.onlink. PORT is tcp/N, udp/N, a range such as tcp/8000-8099, icmp or all. Needs access.",
            "The same list on all hosts, such as ops-*:all,web-*:tcp/5432@db-*."),
    SHARED_RULES(
            Form.one("BOOLEAN", "", "false").scope(COMPARED),
            "Whether all hosts are to have this host's access and allow. Invitations then carry both, and 'onlink members' compares them.",
            "true on all hosts, so that no new host starts without rules."),
    DIRECT(
            Form.one("WHEN", "", "off").scope(INVITED, COMPARED),
            "Whether IPv4 packets to peers on the same link go without a tunnel: auto (once a probe has passed that"
                    + " way), or off.",
            "auto on every node, if you trust all hosts on the link: the guard cannot tell who sent such a packet."),
    UDP(
            Form.one("WHEN", "", "auto").scope(INVITED, COMPARED),
            "Whether IPIP is sent in UDP, port 5117: auto (on paths that drop IP protocol 4), always, or never.",
            "Leave it at auto. Use always in a network that never passes IP protocol 4, such as Azure."),
    UDP_PORTS(
            Form.one("COUNT", "ports", "1").scope(INVITED, USUALLY_EQUAL),
            "Over how many source ports IPIP in UDP spreads the connections: 1, 2, 4, 8, 16, 32 or 64. More than one needs the guard of nftables.",
            "16 with udp: always, if one core or a cloud's limit for one flow slows a pair of hosts."),
    WIREGUARD(
            Form.one("WHEN", "", "auto").scope(INVITED, COMPARED),
            "Whether packets go through the kernel's WireGuard, UDP port 5118: auto (on paths where ESP or the tunnel does not pass), always, or never.",
            "Leave it at auto. Both nodes of a pair need auto or always."),
    RELAY(
            Form.one("MODE", "", "repair").scope(INVITED, COMPARED),
            "Whether two nodes that do not reach each other talk through a third one: repair (if their path"
                    + " has worked before, or shared NAT is between them), auto (always), or off.",
            "Leave it at repair. Use auto on every node if some never reach each other, such as the spokes"
                    + " of a hub. A relay then also passes a firewall that separates them."),
    RELAY_LIMIT(
            Form.one("COUNT", "pairs", "256"),
            "For how many pairs of other nodes this one relays at most, 0 to 10000.",
            "Leave it. Use 0 on a host whose traffic is expensive; it can still use other relays."),
    LINKS(
            Form.one("HOW", "", "shared").scope(INVITED, COMPARED),
            "Whether all peers share one tunnel interface, or each has its own: shared or per-peer.",
            "Leave it at shared. Use per-peer for another mode, or for counters and queues for each peer."),
    MODE(
            Form.one("KIND", "", "ipip").scope(INVITED, COMPARED),
            "The kind of the interfaces with links: per-peer. It is ipip, gre, sit (for IPv6), or vti (encrypted).",
            "The kind that your network requires, the same on all nodes."),
    KEY(
            Form.one("NUMBER", "", "none").scope(INVITED, COMPARED),
            "The key in GRE headers with mode: gre, 1 to 4294967295, or none. It is a label, not a secret.",
            "Set it if your network requires one, the same on all nodes."),
    TTL(
            Form.one("HOPS", "", "inherit").scope(INVITED, USUALLY_EQUAL),
            "The TTL of outer packets: 1 to 255, or inherit to copy it from the inner packet.",
            "64, if traceroute or routing protocols must work through the tunnel across routers."),
    TOS(
            Form.one("BYTE", "", "0x00").scope(INVITED, USUALLY_EQUAL),
            "The type of service of outer packets: 0x00 to 0xfc in steps of 4, or inherit to copy it from the inner"
                    + " packet.",
            "inherit, if the underlay has to see the DSCP marks of workloads."),
    PMTUDISC(
            Form.one("BOOLEAN", "", "auto").scope(INVITED, USUALLY_EQUAL),
            "Whether all outer packets have the flag Don't Fragment. auto is true with a fixed ttl, which requires"
                    + " it.",
            "Leave it at auto. Use true if the underlay drops fragments."),
    NEXTHOPS(
            Form.one("WHEN", "", "auto"),
            "Whether routes use nexthop objects: auto (above 1,000 peers, if the kernel supports them) or never.",
            "Leave it at auto, which makes updates faster in large meshes. Use never if other software on this host"
                    + " cannot read such routes."),
    GUARD(
            Form.one("HOW", "", "auto"),
            "How to drop tunnel packets that no peer may send: nftables, tc, auto (the first of these that the kernel"
                    + " supports), or off.",
            "Leave it at auto. With off, any host can send IPIP packets into the tunnel. Use off only if your own"
                    + " firewall filters IPIP, or if this host has other ipip tunnels, whose packets the guard would"
                    + " drop."),
    PROBE(
            Form.one("BOOLEAN", "", "true"),
            "Whether to probe peers through the tunnel, with about one small packet per second in total, and to answer"
                    + " their probes. Probes use UDP port 5116 of the tunnel's address.",
            "Leave it at true on every node. Peers do not probe a node that has it at false."),
    PATH_MTU(
            Form.one("BOOLEAN", "", "true"),
            "Whether routes to a peer get the MTU that probes measured, if the path carries less than the tunnel's"
                    + " MTU.",
            "Leave it at true. With false, large packets are lost on a path with a smaller MTU that sends no ICMP"
                    + " errors. Use false if another program sets the MTU of routes."),
    HOLD(
            Form.one("TIME", "ms, s, m or h", "60s"),
            "How long a peer's routes stay when its agent is silent and its host answers on the underlay but not through"
                    + " the tunnel, 1s to 1h. It also applies to a silent peer behind shared NAT or a relay, until its first answer"
                    + " through the tunnel. A host that answers through the tunnel keeps its routes without limit, unless"
                    + " hold is set.",
            "Leave it out, so that a stopped agent does not interrupt traffic. Set it to limit how long a stopped agent"
                    + " can keep its routes; the limit then applies to all silent agents."),
    MASS_DEPARTURE_SHARE(
            Form.one("PERCENT", "%", "50"),
            "A host that hears no other node keeps all routes. With 100 it removes them instead. Other values, 1 to 99,"
                    + " have no effect.",
            "Leave it. Use 100 in a mesh where a wrong route is worse than none."),
    RESYNC(
            Form.one("TIME", "ms, s, m or h", "30s"),
            "How often all routes are compared with the kernel's, even without an event, 1s to 1h.",
            "Leave it. Changes by other programs are repaired at once in any case. A longer time saves work on a host"
                    + " with very large tables."),
    VIEW_MAX_AGE(
            Form.one("TIME", "ms, s, m or h", "24h"),
            "How long after its start an agent uses the peers of its previous run, while no other node responds: 1s to"
                    + " 168h, or 0s for not at all.",
            "Leave it, so that a host that boots while all seeds are down has its routes at once. Use 0s if a wrong"
                    + " route is worse than none."),
    ON_STOP(
            Form.one("WHAT", "", "stay"),
            "What peers do with this host's routes when the agent gets SIGTERM: stay (keep them; hold can limit"
                    + " the time), leave (remove them at once), or leave-on-poweroff (leave only if systemd powers the"
                    + " host off).",
            "stay, for upgrades and restarts without packet loss. leave-on-poweroff, if you scale in by powering off;"
                    + " a crash still raises an alert. leave, if a stopped agent means that the host is going away."),
    IP_FORWARD(
            Form.one("BOOLEAN", "", "true"),
            "Whether to turn on IP forwarding for the mesh's packets. The host does not route between its"
                    + " other networks,"
                    + " unless another program sets net.ipv4.ip_forward to 1. 'onlink cleanup' restores the"
                    + " previous values.",
            "Leave it at true. With false the agent only checks them; use it if another program must be the only one"
                    + " that sets them."),
    RUN_DIR(
            Form.one("PATH", "", "/run/onlink"),
            "The directory of the control socket onlink.sock and of subnet.env; absolute, at most 95 bytes.",
            "Leave it, unless several agents share a disk: then each needs its own."),
    STATE_DIR(
            Form.one("PATH", "", "/var/lib/onlink"),
            "The directory for files that survive a reboot; absolute.",
            "Leave it, unless several agents share a disk: then each needs its own."),
    LOG_FORMAT(
            Form.one("FORMAT", "", "text"),
            "The format of log lines on standard error: text or json.",
            "text for people and the journal, json for a log collector."),
    LOG_LEVEL(
            Form.one("LEVEL", "", "info"),
            "The least severe level that is logged: error, warn, info or debug.",
            "info. debug logs every gossip event; use it while you look for a fault."),
    CONFIG(
            Form.one("FILE", "", "/etc/onlink/onlink.yaml if it exists"),
            "The YAML file with settings, at most 64 KiB. Can be given as a flag or in the environment only.",
            "Leave it, unless several agents share a disk.");

    private static final Set<String> VARYING_KEYS =
            Stream.of(values()).filter(one -> one.mayVary()).map(Setting::key).collect(Collectors.toUnmodifiableSet());

    /** The settings that most users need. Help and docs show them first, in this order. */
    public static List<Setting> common() {
        return List.of(
                SEED, SUBNET, OVERLAY_CIDR, KEY_FILE, NODE_NAME, NODE_IP, BRIDGE, ENCRYPT, HTTP, DNS, ACCESS, ALLOW);
    }

    /** Returns whether hardly any user needs this setting. Only the last table of the reference shows such settings. */
    public boolean isTuning() {
        return switch (this) {
            case MASS_DEPARTURE_SHARE,
                    RESYNC,
                    VIEW_MAX_AGE,
                    NEXTHOPS,
                    PROBE,
                    PATH_MTU,
                    PMTUDISC,
                    METRICS_PEER_SERIES,
                    RELAY_LIMIT,
                    MIN_PREFIX_LENGTH,
                    KUBERNETES -> true;
            default -> false;
        };
    }

    /** All settings, with the {@link #common} ones first. */
    public static Stream<Setting> commonFirst() {
        return Stream.concat(common().stream(), Stream.of(values())).distinct();
    }

    /** How a value is written and shared. {@code defaultText} is shown to people; {@link #defaultValues()} is parsed. */
    private record Form(String placeholder, String unit, String defaultText, boolean repeatable, Set<Scope> scopes) {
        static Form one(String placeholder, String unit, String defaultText) {
            return new Form(placeholder, unit, defaultText, false, Set.of());
        }

        static Form many(String placeholder, String unit, String defaultText) {
            return new Form(placeholder, unit, defaultText, true, Set.of());
        }

        Form scope(Scope... all) {
            return new Form(placeholder, unit, defaultText, repeatable, Set.of(all));
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // its set is unmodifiable
    private final Form form;

    private final String help;
    private final String advice;

    Setting(Form form, String help, String advice) {
        this.form = form;
        this.help = help;
        this.advice = advice;
    }

    /** The YAML key, such as {@code gossip-port}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The flag, such as {@code --gossip-port}. */
    public String flag() {
        return "--" + key();
    }

    /** The environment variable, such as {@code ONLINK_GOSSIP_PORT}. */
    public String variable() {
        return "ONLINK_" + name();
    }

    /** Whether it takes a list: a repeated flag, values separated by commas, or a YAML sequence. */
    public boolean repeatable() {
        return form.repeatable;
    }

    /** Whether it takes true or false. Its flag alone means true. */
    public boolean isBoolean() {
        return form.placeholder.equals("BOOLEAN");
    }

    /** The name of the value in help texts, such as {@code PORT}. */
    public String placeholder() {
        return form.placeholder;
    }

    /** The unit of the value, or an empty string. */
    public String unit() {
        return form.unit;
    }

    /** The default for people, such as {@code 5114} or {@code the host name}. */
    public String defaultText() {
        return form.defaultText;
    }

    /** What the setting does, with its range. */
    public String help() {
        return help;
    }

    /** How to choose a value. */
    public String advice() {
        return advice;
    }

    public boolean is(Scope scope) {
        return form.scopes.contains(scope);
    }

    /**
     * Whether hosts report this setting, although different values are no mistake. The setting {@code subnet} counts
     * because an invitation passes on the size of automatic subnets.
     */
    public boolean mayVary() {
        return this == SUBNET || (!form.scopes.isEmpty() && !is(COMPARED));
    }

    /** Whether the key belongs to a setting that {@link #mayVary}. */
    public static boolean mayVary(String key) {
        return VARYING_KEYS.contains(key);
    }

    /** Whether it may be set in the YAML file. */
    boolean inFile() {
        return this != CONFIG;
    }

    /** The default as it could be typed; empty if it depends on the host or on other settings. */
    List<String> defaultValues() {
        if (this == NODE_NAME || this == SEED || this == CONFIG || Defaults.DEPENDENT.contains(this)) {
            return List.of();
        }
        return repeatable() ? List.of(form.defaultText.split(",")) : List.of(form.defaultText);
    }

    public static Optional<Setting> ofKey(String key) {
        return Arrays.stream(values()).filter(s -> s.key().equals(key)).findFirst();
    }
}
