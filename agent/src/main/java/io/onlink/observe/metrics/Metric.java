package io.onlink.observe.metrics;

import io.onlink.base.crypto.RejectReason;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.status.Code;
import io.onlink.core.status.DropReason;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** All metrics of the agent. The table in docs/reference/metrics.md is generated from this list. */
public enum Metric {
    BUILD_INFO(
            Type.INFO,
            "onlink_build_info",
            "Always 1; version and commit of this build, and the Java version",
            Label.open("version"),
            Label.open("revision"),
            Label.open("java")),
    NODE_INFO(
            Type.INFO,
            "onlink_node_info",
            "Always 1; name, node IP and subnets of this node, separated by commas",
            Label.open("node"),
            Label.open("node_ip"),
            Label.open("subnet")),
    UPTIME(Type.GAUGE, "onlink_uptime_seconds", "Time since the agent's start, by a monotonic clock"),
    PROBLEMS(
            Type.GAUGE,
            "onlink_problems",
            "Errors that 'onlink status' shows, by their code; no series without one",
            Label.open("code")),
    SHARED_SETTING(
            Type.GAUGE,
            "onlink_shared_setting_hash",
            "Hash of a named setting that should be equal on all hosts; "
                    + "for mesh settings, the number of the last change",
            Label.open("setting")),
    DEFAULT_SETTING(
            Type.GAUGE,
            "onlink_default_setting_hash",
            "Hash of the value of a setting that should be equal on all hosts, if it has its default on this host",
            Label.open("setting")),
    HOST_GONE(
            Type.GAUGE,
            "onlink_host_gone",
            "1 for each lasting host that has lost its routes without leaving, up to 64",
            Label.open("node")),
    SEEDS_ALIVE(
            Type.GAUGE,
            "onlink_seeds_alive",
            "Live members to which the seeds in the settings lead, this host included; no series without seeds"),
    HOST_WITHOUT_SUBNET(
            Type.GAUGE,
            "onlink_host_without_subnet",
            "1 for each new host that finds no subnet, up to 64",
            Label.open("node")),
    POOL_SIZE(
            Type.GAUGE,
            "onlink_pool_size",
            "Size of a range: subnets for hosts with subnet auto, or addresses for workloads",
            Label.open("kind"),
            Label.open("range")),
    POOL_FREE(
            Type.GAUGE,
            "onlink_pool_free",
            "Free subnets or addresses in that range",
            Label.open("kind"),
            Label.open("range")),
    MEMBERS(
            Type.GAUGE,
            "onlink_members",
            "Other nodes: alive, held (agent silent, routes stay) or left",
            Label.of("state", "alive", "held", "left")),
    MEMBERS_GUARDED(
            Type.GAUGE, "onlink_members_guarded", "Held nodes whose routes stay because this host may be isolated"),
    MEMBERS_REMEMBERED(
            Type.GAUGE,
            "onlink_members_remembered",
            "Peers known from the previous run only; if this stays above 0, no other host answers"),
    STATE_WRITE_ERRORS(Type.COUNTER, "onlink_state_write_errors_total", "Failed attempts to write a state file"),
    MEMBERS_SUSPECTED(
            Type.GAUGE,
            "onlink_members_suspected",
            "Alive nodes that are suspected to be dead; they can still refute it"),
    MEMBER_EVENTS(
            Type.COUNTER,
            "onlink_member_events_total",
            "Hosts that joined, left, died, updated their advertisement, returned within an hour of a death by silence, or refuted a suspicion",
            Label.of("event", "join", "leave", "fail", "update", "flap", "refute")),
    MEMBERSHIP_VIEW_INFO(
            Type.INFO,
            "onlink_membership_view_info",
            "Always 1; a hash of all live nodes and subnets, equal on all nodes that agree",
            Label.open("hash")),
    CLAIMS_REJECTED(
            Type.GAUGE,
            "onlink_claims_rejected",
            "Claims of other nodes that are refused now and get no route",
            new Label(
                    "reason",
                    Arrays.stream(Rejection.Reason.values())
                            .map(Rejection.Reason::label)
                            .toList())),
    ROUTES_DESIRED(Type.GAUGE, "onlink_routes_desired", "Routes that should be in the kernel"),
    ROUTES_INSTALLED(Type.GAUGE, "onlink_routes_installed", "Desired routes that are in the kernel"),
    ROUTE_OPERATIONS(
            Type.COUNTER,
            "onlink_route_operations_total",
            "Changes of routes and nexthop objects, by result",
            Label.of("op", "add", "replace", "delete"),
            Label.of("result", "ok", "error")),
    ROUTE_ERRORS(
            Type.COUNTER,
            "onlink_route_errors_total",
            "Changes of routes and links that the kernel refused, by error",
            Label.errno()),
    ROUTE_DRIFT_REPAIRS(
            Type.COUNTER,
            "onlink_route_drift_repairs_total",
            "Routes to peers that another program had changed, and that were restored",
            Label.of("kind", "missing", "changed", "extra")),
    ROUTE_CONFLICTS(
            Type.GAUGE,
            "onlink_route_conflicts",
            "Desired routes that are missing because another program has a route to the same destination",
            Label.of("reason", "foreign_proto")),
    HOST_OBSTACLES(
            Type.GAUGE,
            "onlink_host_obstacles",
            "Problems of this host that may block mesh traffic; 'onlink status' names each",
            new Label(
                    "kind",
                    Arrays.stream(Code.values())
                            .filter(Code::isObstacle)
                            .map(Code::label)
                            .distinct()
                            .toList())),
    RECONCILE_DURATION(
            Type.HISTOGRAM,
            "onlink_reconcile_duration_seconds",
            "Duration of a reconcile pass, which reads, compares and changes the kernel's routes",
            Label.of("trigger", "event", "timer", "netlink", "startup")),
    CONVERGENCE(
            Type.HISTOGRAM,
            "onlink_convergence_duration_seconds",
            "Time from gossip news about a node until the kernel has added or deleted its route",
            Label.of("kind", "join", "leave")),
    RECONCILES(
            Type.COUNTER,
            "onlink_reconciles_total",
            "Reconcile passes; an error means that the kernel refused a change, other than for a route conflict",
            Label.of("result", "ok", "error")),
    RECONCILE_LAST_SUCCESS(
            Type.GAUGE,
            "onlink_reconcile_last_success_timestamp_seconds",
            "End of the last pass without an error, by the host's clock; 0 before the first"),
    RECONCILE_AGE(
            Type.GAUGE,
            "onlink_reconcile_last_success_age_seconds",
            "Time since the last pass without an error, or since the agent's start, by a monotonic clock"),
    NETLINK_OVERRUNS(
            Type.COUNTER,
            "onlink_netlink_overruns_total",
            "Times that kernel notifications were lost, mostly because the buffer was full (ENOBUFS)"),
    NETLINK_RESYNCS(
            Type.COUNTER,
            "onlink_netlink_resyncs_total",
            "Reconcile passes made because kernel notifications were lost"),
    NETLINK_REQUESTS(
            Type.COUNTER,
            "onlink_netlink_requests_total",
            "Netlink messages sent to the kernel",
            Label.of(
                    "type",
                    "get",
                    "newlink",
                    "newaddr",
                    "deladdr",
                    "newroute",
                    "delroute",
                    "newnexthop",
                    "delnexthop",
                    Label.OTHER)),
    NETLINK_ERRORS(
            Type.COUNTER,
            "onlink_netlink_errors_total",
            "Netlink messages that the kernel refused, harmless ones included, and socket errors",
            Label.errno()),
    NETLINK_DUMP_RETRIES(
            Type.COUNTER,
            "onlink_netlink_dump_retries_total",
            "Dumps repeated because the kernel's tables changed meanwhile"),
    LOOP_LAG(
            Type.GAUGE,
            "onlink_loop_lag_seconds",
            "Longest delay of a thread in the last 30 to 60 s, after a deadline or an event",
            Label.of("loop", "gossip", "reconcile")),
    TUNNEL_UP(Type.GAUGE, "onlink_tunnel_up", "1 if the tunnel exists and is up, else 0"),
    TUNNEL_MTU(
            Type.GAUGE, "onlink_tunnel_mtu_bytes", "MTU of the tunnel, which is the underlay's less 20; 0 if unknown"),
    TUNNEL_RECEIVE_BYTES(
            Type.COUNTER,
            "onlink_tunnel_receive_bytes_total",
            "Bytes of decapsulated packets, without the outer header"),
    TUNNEL_RECEIVE_PACKETS(Type.COUNTER, "onlink_tunnel_receive_packets_total", "Decapsulated packets"),
    TUNNEL_RECEIVE_ERRORS(Type.COUNTER, "onlink_tunnel_receive_errors_total", "Invalid packets received"),
    TUNNEL_RECEIVE_DROPPED(Type.COUNTER, "onlink_tunnel_receive_dropped_total", "Received packets that were dropped"),
    TUNNEL_TRANSMIT_BYTES(
            Type.COUNTER,
            "onlink_tunnel_transmit_bytes_total",
            "Bytes of encapsulated packets, without the outer header"),
    TUNNEL_TRANSMIT_PACKETS(Type.COUNTER, "onlink_tunnel_transmit_packets_total", "Encapsulated packets"),
    TUNNEL_TRANSMIT_ERRORS(Type.COUNTER, "onlink_tunnel_transmit_errors_total", "Packets that could not be sent"),
    TUNNEL_TRANSMIT_DROPPED(Type.COUNTER, "onlink_tunnel_transmit_dropped_total", "Packets dropped before sending"),
    TUNNEL_TRANSMIT_CARRIER_ERRORS(
            Type.COUNTER,
            "onlink_tunnel_transmit_carrier_errors_total",
            "Packets without a route to the peer in the underlay"),
    TUNNEL_TRANSMIT_LOOPS(
            Type.COUNTER,
            "onlink_tunnel_transmit_loops_total",
            "Packets whose outer destination is routed into the tunnel again (the kernel calls them collisions)"),
    TUNNEL_OVERHEAD(
            Type.COUNTER,
            "onlink_tunnel_overhead_bytes_total",
            "Bytes of outer headers in the underlay, 20 for each packet",
            Label.direction()),
    FAST_PATH_PACKETS(
            Type.COUNTER,
            "onlink_fast_path_packets_total",
            "Packets of the tunnel that took the fast path; the other counters of traffic include them",
            Label.direction()),
    CARRIER_BYTES(
            Type.COUNTER,
            "onlink_carrier_bytes_total",
            "Bytes by a carrier, without outer headers; direct needs the packet guard of nftables",
            Label.open("carrier"),
            Label.direction()),
    CARRIER_PACKETS(
            Type.COUNTER,
            "onlink_carrier_packets_total",
            "Packets by a carrier; direct needs the packet guard of nftables",
            Label.open("carrier"),
            Label.direction()),
    CARRIER_OVERHEAD(
            Type.COUNTER,
            "onlink_carrier_overhead_bytes_total",
            "Bytes of a carrier's outer headers, without those of ESP",
            Label.open("carrier"),
            Label.direction()),
    CARRIER_PEERS(
            Type.GAUGE,
            "onlink_carrier_peers",
            "Number of peers by the carrier in use; a peer counts twice if IPv4 and IPv6 use different carriers",
            Label.open("carrier")),
    RELAYED_PEERS(
            Type.GAUGE,
            "onlink_relayed_peers",
            "Number of peers that this node reaches only through a relay, unless shared NAT explains that"),
    PEER_RELAY(
            Type.GAUGE,
            "onlink_peer_relay",
            "1 for the node that relays the traffic to the peer; no series for a direct path, or if shared NAT explains the relay",
            Label.peer(),
            Label.open("via")),
    RELAY_PAIRS(Type.GAUGE, "onlink_relay_pairs", "Number of pairs of other nodes for which this one relays"),
    RELAY_REFUSED(
            Type.COUNTER, "onlink_relay_refusals_total", "Requests to relay that were refused because of relay-limit"),
    PEER_ROUTE_INSTALLED(
            Type.GAUGE,
            "onlink_peer_route_installed",
            "1 if all routes to the peer are in the kernel, else 0",
            Label.peer()),
    PEER_UP(
            Type.GAUGE,
            "onlink_peer_up",
            "1 if the peer answers probes through the tunnel, else 0; missing until it is known",
            Label.peer()),
    PEER_RTT(
            Type.GAUGE,
            "onlink_peer_rtt_seconds",
            "Lowest round-trip time of the last eight probes through the tunnel",
            Label.peer()),
    PEER_PROBE_LOSS(
            Type.GAUGE, "onlink_peer_probe_loss_ratio", "Share of the last 40 probes that were lost", Label.peer()),
    PEER_PATH_MTU(
            Type.GAUGE, "onlink_peer_path_mtu_bytes", "Largest packet that passes through the tunnel", Label.peer()),
    PEER_VERDICT(
            Type.GAUGE,
            "onlink_peer_verdict",
            "1 for the current verdict on the path to the peer; other verdicts have no series",
            Label.peer(),
            Label.open("verdict")),
    PEER_ENCRYPTION(
            Type.GAUGE,
            "onlink_peer_encryption",
            "1 for the current state of encryption with the peer; no series for other states, or for off",
            Label.peer(),
            Label.open("state")),
    PEER_ENCRYPTED_SINCE(
            Type.GAUGE,
            "onlink_peer_encrypted_since_timestamp_seconds",
            "When encryption with the peer began; after a restart, when the key then in use was installed",
            Label.peer()),
    ENCRYPTION_PEERS(
            Type.GAUGE, "onlink_encryption_peers", "Number of peers by the state of encryption", Label.encryption()),
    ENCRYPTION_KEY_CHANGES(
            Type.COUNTER, "onlink_encryption_key_changes_total", "New keys that this node began to send with"),
    ENCRYPTION_DROPPED(
            Type.COUNTER,
            "onlink_encryption_dropped_packets_total",
            "Unencrypted packets that an IPsec policy of this host dropped"),
    PATHS(Type.GAUGE, "onlink_paths", "Number of peers by the verdict on their path", Label.verdict()),
    PROBE_UP(Type.GAUGE, "onlink_probe_up", "1 if the prober works, else 0; missing if probe is false"),
    PROBES_SENT(Type.COUNTER, "onlink_probe_sent_total", "Probes sent through the tunnel"),
    PROBES_ANSWERED(Type.COUNTER, "onlink_probe_answered_total", "Probes that were answered"),
    PROBES_SERVED(Type.COUNTER, "onlink_probe_served_total", "Probes of peers that this node answered"),
    GUARD_ACTIVE(
            Type.GAUGE,
            "onlink_guard_active",
            "1 for the back end whose packet guard is in place, else 0; all 0 if guard is off",
            Label.of("backend", "nftables", "tc")),
    GUARD_DROPPED(
            Type.COUNTER,
            "onlink_guard_dropped_packets_total",
            "Packets that the packet guard dropped",
            new Label(
                    "reason",
                    Arrays.stream(DropReason.values()).map(DropReason::label).toList())),
    GUARD_REPAIRS(
            Type.COUNTER,
            "onlink_guard_repairs_total",
            "Times that another program had changed or removed the packet guard, and it was restored"),
    ACCESS_ACTIVE(
            Type.GAUGE,
            "onlink_access_active",
            "1 if the access rules are in place, else 0; no series if access is off",
            Label.open("mode")),
    ACCESS_DENIED(
            Type.COUNTER,
            "onlink_access_denied_packets_total",
            "Packets that no access rule allows; they are dropped only in the mode enforce"),
    ACCESS_DENIALS(
            Type.GAUGE,
            "onlink_access_denials",
            "Denied packets of the flows seen in the last ten minutes, by the rule that would allow them; the top ten",
            Label.open("rule")),
    ACCESS_RULE_HOSTS(
            Type.GAUGE,
            "onlink_access_rule_hosts",
            "Peers that the FROM of an access rule matches, for each rule of this host",
            Label.open("rule")),
    ACCESS_REPAIRS(
            Type.COUNTER,
            "onlink_access_repairs_total",
            "Times that another program had changed or removed the access rules, and they were restored"),
    SERVICE_INSTANCES(
            Type.GAUGE,
            "onlink_service_instances",
            "Instances on this host to which the name of a service leads",
            Label.open("name")),
    SERVICE_DRAINED(
            Type.GAUGE,
            "onlink_service_drained",
            "1 while this host has a drain of a service; the name * stands for all",
            Label.open("name")),
    SERVICE_LOST(
            Type.GAUGE,
            "onlink_service_lost",
            "1 for two days after a service has lost its last instance without a drain, with its host; up to 32",
            Label.open("name"),
            Label.open("node")),
    DNS_LOOKUPS(
            Type.COUNTER,
            "onlink_dns_lookups_total",
            "Test lookups at this host's name server, one after each scrape: ok or error",
            Label.open("result")),
    PEER_RECEIVE_BYTES(
            Type.COUNTER,
            "onlink_peer_receive_bytes_total",
            "Bytes of tunnel packets accepted from the peer, with the outer header",
            Label.peer()),
    PEER_RECEIVE_PACKETS(
            Type.COUNTER, "onlink_peer_receive_packets_total", "Tunnel packets accepted from the peer", Label.peer()),
    PEER_TRANSMIT_BYTES(
            Type.COUNTER,
            "onlink_peer_transmit_bytes_total",
            "Bytes of tunnel packets sent to the peer, with the outer header",
            Label.peer()),
    PEER_TRANSMIT_PACKETS(
            Type.COUNTER, "onlink_peer_transmit_packets_total", "Tunnel packets sent to the peer", Label.peer()),
    PEER_SERIES_LIMITED(
            Type.GAUGE,
            "onlink_peer_series_limited",
            "1 if there are more peers than metrics-peer-series, so that only the worst peers have series, else 0"),
    GOSSIP_DATAGRAMS(Type.COUNTER, "onlink_gossip_datagrams_total", "Gossip datagrams", Label.direction()),
    GOSSIP_BYTES(
            Type.COUNTER,
            "onlink_gossip_bytes_total",
            "Bytes of gossip datagrams, without IP and UDP headers",
            Label.direction()),
    GOSSIP_MESSAGES(
            Type.COUNTER,
            "onlink_gossip_messages_total",
            "Messages of the membership protocol, over UDP and TCP",
            Label.direction(),
            Label.messageKind()),
    GOSSIP_MESSAGE_BYTES(
            Type.COUNTER,
            "onlink_gossip_message_bytes_total",
            "Bytes of sent messages, before encryption and without headers",
            Label.messageKind()),
    GOSSIP_PROBES(
            Type.COUNTER,
            "onlink_gossip_probes_total",
            "Probes of other nodes: answered directly, answered through another node, or not answered",
            Label.of("result", "direct", "indirect", "timeout")),
    GOSSIP_PROBE_RTT(
            Type.HISTOGRAM,
            "onlink_gossip_probe_rtt_seconds",
            "Round-trip time in the underlay of nodes that answered the first ping of a probe"),
    GOSSIP_HEALTH_SCORE(
            Type.GAUGE,
            "onlink_gossip_health_score",
            "Local health, 0 (good) to 4: rises if this node is late or gets no answers; it then gives others more time"),
    GOSSIP_QUEUE_MESSAGES(
            Type.GAUGE, "onlink_gossip_queue_messages", "Broadcasts that are not yet sent to enough nodes"),
    SEED_JOIN_ATTEMPTS(
            Type.COUNTER,
            "onlink_seed_join_attempts_total",
            "Attempts to join through a seed, by result",
            Label.of("result", "ok", "error")),
    GOSSIP_SESSIONS(Type.COUNTER, "onlink_gossip_sessions_total", "Encrypted sessions opened with other agents"),
    GOSSIP_SUSPICIONS(
            Type.COUNTER,
            "onlink_gossip_suspicions_total",
            "Nodes suspected to be dead, after this node's own probe or after a report by others",
            Label.of("by", "own_probe", "others")),
    GOSSIP_LOST(
            Type.COUNTER,
            "onlink_gossip_lost_total",
            "Agents that gossip has lost, also by a restart; their hosts are probed before routes are removed"),
    GOSSIP_REJECTED(
            Type.COUNTER,
            "onlink_gossip_rejected_total",
            "Gossip packets and connections that were rejected",
            new Label(
                    "reason",
                    Arrays.stream(RejectReason.values())
                            .map(RejectReason::label)
                            .toList())),
    GOSSIP_UNKNOWN_KEY(
            Type.COUNTER,
            "onlink_gossip_unknown_key_total",
            "Packets from a known node that were encrypted with a key this node does not have and has not retired",
            Label.open("address")),
    GOSSIP_RETIRED_KEY(
            Type.GAUGE,
            "onlink_gossip_retired_key",
            "1 for each address that has used a retired mesh key in the last 2 minutes, up to 8; not for removed hosts",
            Label.open("address")),
    GOSSIP_SEALED(
            Type.GAUGE, "onlink_gossip_sealed", "1 if gossip is encrypted with secret keys, 0 if insecure is set"),
    GOSSIP_KEY_INFO(
            Type.INFO,
            "onlink_gossip_key_info",
            "Always 1; fingerprints of the current keys; index 0 is the one that encrypts",
            Label.open("index"),
            Label.open("fingerprint")),
    GOSSIP_KEY_FILE_BAD(
            Type.GAUGE,
            "onlink_gossip_key_file_bad",
            "1 if the key file cannot be used now and the previous keys stay, else 0"),
    GOSSIP_KEY_READ(
            Type.GAUGE,
            "onlink_gossip_key_read_timestamp_seconds",
            "When the key file was last read successfully, by the host's clock; 0 without a key file"),
    INPUT_FAULTS(
            Type.COUNTER,
            "onlink_input_faults_total",
            "Packets and requests dropped because of a bug in Onlink; the log has the cause",
            Label.of("input", "gossip", "probe", "ipsec", "http")),
    LOG_EVENTS(
            Type.COUNTER,
            "onlink_log_events_total",
            "Log lines with level WARN or ERROR",
            Label.of("level", "warn", "error"));

    private static final String COUNTER_SUFFIX = "_total";

    private final Type type;
    private final String series;
    private final String help;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<Label> labels;

    Metric(Type type, String series, String help, Label... labels) {
        this.type = type;
        this.series = series;
        this.help = help;
        this.labels = List.of(labels);
    }

    Type type() {
        return type;
    }

    /** The name in a scrape; for a histogram without {@code _bucket}, {@code _sum} and {@code _count}. */
    String series() {
        return series;
    }

    String help() {
        return help;
    }

    List<Label> labels() {
        return labels;
    }

    /** Base unit in the name; empty for plain numbers. */
    String unit() {
        String family = family();
        return List.of("seconds", "bytes").stream()
                .filter(unit -> family.endsWith("_" + unit))
                .findFirst()
                .orElse("");
    }

    /** The name without the suffix that the client library adds: {@code _total}, {@code _info}. */
    String family() {
        String suffix = switch (type) {
            case COUNTER -> COUNTER_SUFFIX;
            case INFO -> "_info";
            case GAUGE, HISTOGRAM -> "";
        };
        return series.substring(0, series.length() - suffix.length());
    }

    /** Whether the same series always exist. They are 0 until they are set. */
    boolean isFixed() {
        return this != PROBE_UP && labels.stream().noneMatch(Label::isOpen);
    }

    /** The label values of all series of a metric that {@link #isFixed}. */
    List<List<String>> combinations() {
        List<List<String>> all = List.of(List.of());
        for (Label label : labels) {
            all = all.stream()
                    .flatMap(first -> label.values().stream()
                            .map(next -> Stream.concat(first.stream(), Stream.of(next))
                                    .toList()))
                    .toList();
        }
        return all;
    }

    /** Checks label values, and replaces them as {@link Readings} describes. */
    List<String> listed(String... values) {
        if (values.length != labels.size()) {
            throw new IllegalArgumentException(series + " has " + labels.size() + " labels, not " + values.length);
        }
        String[] listed = new String[values.length];
        for (int i = 0; i < values.length; i++) {
            Label label = labels.get(i);
            listed[i] = label.allows(values[i]) ? values[i] : Label.OTHER;
            if (!label.allows(listed[i])) {
                throw new IllegalArgumentException(
                        series + " has no " + label.name() + " '" + values[i] + "'; it has " + label.values());
            }
        }
        return List.of(listed);
    }

    List<String> labelNames() {
        return labels.stream().map(Label::name).toList();
    }

    /** An info is a gauge with the value 1. Its labels hold the information. */
    enum Type {
        INFO,
        GAUGE,
        COUNTER,
        HISTOGRAM;

        @Override
        public String toString() {
            return this == INFO ? "gauge" : name().toLowerCase(Locale.ROOT);
        }
    }
}
