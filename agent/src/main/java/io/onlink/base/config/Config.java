package io.onlink.base.config;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.base.inet.ServiceNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The agent's settings, checked and consistent. Each component has the name of its {@link Setting}, which explains it.
 *
 * @param nodeName 1 to 63 characters of {@code A-Z a-z 0-9 . _ -}
 * @param nodeIp a unicast address; empty to detect it
 * @param publicIp empty for none, for {@link #autoPublicIp} and for {@link #sharedNat}
 * @param subnets 1 to {@value #MAX_PREFIXES}, inside the overlay, without overlaps, IPv4 first and otherwise in the
 *     order given; empty if the agent chooses them
 * @param autoSubnet prefix lengths of the subnets that the agent chooses; empty if the subnets are set
 * @param lans 0 to {@value #MAX_LANS}, ascending, outside the overlay, without overlaps
 * @param acceptLans 0 to {@value #MAX_PREFIXES}
 * @param seeds 0 to {@value #MAX_SEEDS}, in the order given, without duplicates
 * @param overlay 1 to {@value #MAX_PREFIXES}
 * @param minPrefixLength 0 to 32 for IPv4, 33 to 128 for IPv6
 * @param authority absolute; empty for none
 * @param grant absolute; empty for none, but present if there is an authority
 * @param bind empty for the node IP
 * @param gossipPort 1 to 65535
 * @param keyFile absolute
 * @param insecure whether gossip runs without a key
 * @param http empty to serve HTTP on the control socket only
 * @param metricsPeerSeries 0 to 10000 peers
 * @param tunnel a link name
 * @param mtu 68 to 65508 bytes; empty to derive it from the underlay
 * @param bridge a link name; empty for no bridge
 * @param forwardRules whether the agent may write them; see {@link #forwardRulesAlways}
 * @param cni absolute; empty for no CNI configuration
 * @param probe whether to probe peers through the tunnel
 * @param pathMtu whether routes get the measured MTU
 * @param hold 1 s to 1 h
 * @param massDepartureShare 1 to 100 %
 * @param resync 1 s to 1 h
 * @param viewMaxAge 0, or 1 s to 168 h
 * @param runDir absolute, at most 95 bytes
 * @param stateDir absolute
 * @param effective every setting as text, in the order of {@link Setting}
 */
public record Config(
        String nodeName,
        Optional<Ipv4> nodeIp,
        Optional<Ipv4> publicIp,
        Optional<String> privateNetwork,
        List<Prefix> subnets,
        Optional<PrefixLengths> autoSubnet,
        List<Prefix> lans,
        List<Prefix> acceptLans,
        List<Seed> seeds,
        boolean ephemeral,
        List<Prefix> overlay,
        boolean overlayUnreachable,
        PrefixLengths minPrefixLength,
        Optional<Path> authority,
        Optional<Path> grant,
        Optional<Ipv4> bind,
        int gossipPort,
        Path keyFile,
        boolean insecure,
        boolean acceptKeys,
        Optional<Listen> http,
        int metricsPeerSeries,
        String tunnel,
        OptionalInt mtu,
        Optional<String> bridge,
        boolean masquerade,
        boolean forwardRules,
        boolean names,
        Optional<Path> cni,
        boolean kubernetes,
        Encrypt encrypt,
        CarrierSettings carriers,
        Nexthops nexthops,
        PacketGuard guard,
        boolean probe,
        boolean pathMtu,
        Duration hold,
        int massDepartureShare,
        Duration resync,
        Duration viewMaxAge,
        OnStop onStop,
        boolean ipForward,
        Path runDir,
        Path stateDir,
        LogFormat logFormat,
        LogLevel logLevel,
        List<Effective> effective) {
    /** The largest number of prefixes in one setting. */
    public static final int MAX_PREFIXES = 64;

    /** The largest number of subnets if one of them is IPv6. More would not always fit into an advertisement. */
    public static final int MAX_SUBNETS_WITH_IPV6 = 16;

    /** The largest number of LANs that one node offers. */
    public static final int MAX_LANS = 8;
    /** The largest number of seeds. */
    public static final int MAX_SEEDS = 256;

    /** The prefix lengths of automatic subnets, unless the setting {@code subnet} has others. */
    public static final PrefixLengths AUTO_LENGTHS = ValueParser.AUTO_LENGTHS;

    public Config {
        subnets = subnets.stream().sorted(Comparator.comparing(Prefix::family)).toList();
        lans = lans.stream().sorted().toList();
        acceptLans = List.copyOf(acceptLans);
        seeds = List.copyOf(seeds);
        overlay = List.copyOf(overlay);
        effective = List.copyOf(effective);
    }

    /**
     * Returns these settings with valid values of the mesh for {@code access}, {@code allow}, {@code service-hosts} or
     * {@code encrypt}. Such values do not count as {@link #isSet set}.
     */
    public Config with(Map<Setting, String> values, Origin origin) {
        List<Effective> lines = effective.stream()
                .map(line -> values.containsKey(line.setting)
                        ? new Effective(line.setting, values.getOrDefault(line.setting, ""), origin)
                        : line)
                .toList();
        return new Config(
                nodeName,
                nodeIp,
                publicIp,
                privateNetwork,
                subnets,
                autoSubnet,
                lans,
                acceptLans,
                seeds,
                ephemeral,
                overlay,
                overlayUnreachable,
                minPrefixLength,
                authority,
                grant,
                bind,
                gossipPort,
                keyFile,
                insecure,
                acceptKeys,
                http,
                metricsPeerSeries,
                tunnel,
                mtu,
                bridge,
                masquerade,
                forwardRules,
                names,
                cni,
                kubernetes,
                ValueParser.choice(Encrypt.class, values.getOrDefault(Setting.ENCRYPT, text(Setting.ENCRYPT))),
                carriers,
                nexthops,
                guard,
                probe,
                pathMtu,
                hold,
                massDepartureShare,
                resync,
                viewMaxAge,
                onStop,
                ipForward,
                runDir,
                stateDir,
                logFormat,
                logLevel,
                lines);
    }

    /** Returns whether the value of this setting comes from {@code onlink set --all}. */
    public boolean isFromMesh(Setting setting) {
        return effective.stream().anyMatch(line -> line.setting == setting && line.origin.kind() == Origin.Kind.MESH);
    }

    /** Whether this node has a subnet of the family, or is going to choose one. */
    public boolean has(Family family) {
        return !family.among(subnets.isEmpty() && autoSubnet.isPresent() ? overlay : subnets)
                .isEmpty();
    }

    /** The subnets in which the bridge gets an address: the first of each family. Empty with {@code subnet: auto}. */
    public List<Prefix> bridgedSubnets() {
        return subnets.stream()
                .filter(subnet -> bridge.isPresent()
                        && subnet.family().among(subnets).get(0).equals(subnet))
                .toList();
    }

    /** The port at which other hosts reach health and metrics at this node IP; 0 if there is none. */
    public int httpPortAt(Ipv4 ownNodeIp) {
        return http.filter(listen -> listen.on(ownNodeIp).equals(ownNodeIp)
                        || listen.on(ownNodeIp).equals(Ipv4.ANY))
                .map(Listen::port)
                .orElse(0);
    }

    /** Returns whether the HTTP port answers only members and this host's workloads. */
    public boolean httpForMembers() {
        return text(Setting.HTTP).equals("auto");
    }

    /** Returns whether the overlay is known to be the mesh's, and is not just the range around a fixed subnet. */
    public boolean hasChosenOverlay() {
        return isSet(Setting.OVERLAY_CIDR) || autoSubnet.isPresent();
    }

    /** The setting {@code http} if it has the form that fits all hosts, {@code node-ip:PORT}. */
    public Optional<Listen> sharedHttp() {
        return http.filter(listen -> listen.address().isEmpty());
    }

    /** Whether the agent's pod has started before its Node had an address. The node IP is then detected. */
    public boolean awaitsNodeAddress() {
        return kubernetes && isSet(Setting.NODE_IP) && text(Setting.NODE_IP).isEmpty();
    }

    /** Where the agent with these settings is. */
    public AgentLocation location() {
        return new AgentLocation(runDir, stateDir, tunnel);
    }

    /** Whether this host runs a name server for the mesh. */
    public boolean dns() {
        return text(Setting.DNS).equals("true");
    }

    /** Whether that server also gives addresses to the guests on the bridge. */
    public boolean dhcp() {
        return text(Setting.DHCP).equals("true");
    }

    /** Returns whether the forward rules are wanted even on a host without Docker. */
    public boolean forwardRulesAlways() {
        return text(Setting.FORWARD_RULES).equals("true");
    }

    /** Returns whether the fast path is wanted. */
    public boolean fastPath() {
        return text(Setting.FAST_PATH).equals("true");
    }

    /** The settings that all hosts share with {@code shared-rules}; none without it. */
    public List<Setting> sharedRules() {
        return text(Setting.SHARED_RULES).equals("true")
                ? List.of(Setting.SHARED_RULES, Setting.ACCESS, Setting.ALLOW)
                : List.of();
    }

    public AccessMode access() {
        return ValueParser.choice(AccessMode.class, text(Setting.ACCESS));
    }

    /** The access rules, in the order given, without duplicates. */
    public List<AccessRule> allow() {
        return list(Setting.ALLOW, AccessRule::parse);
    }

    /** The services that programs on this host offer. */
    public List<String> services() {
        return list(Setting.SERVICE, ServiceNames::name);
    }

    /** The rules of the setting {@code service-hosts}, in the order given, without duplicates. */
    public List<ServiceRule> serviceHosts() {
        return list(Setting.SERVICE_HOSTS, ServiceRule::parse);
    }

    /** Tests whether a service, the first argument, may be offered by a host of that name. */
    public BiPredicate<String, String> mayOffer() {
        List<ServiceRule> rules = serviceHosts();
        return (service, host) -> authority.isEmpty()
                || host.startsWith(service + "-")
                || rules.stream().anyMatch(rule -> rule.allows(service, host));
    }

    private <T> List<T> list(Setting setting, Function<String, T> parser) {
        return Stream.of(text(setting).split(",", -1))
                .filter(value -> !value.matches("none|"))
                .map(parser)
                .distinct()
                .toList();
    }

    /** Whether the agent finds its public address itself. */
    public boolean autoPublicIp() {
        return text(Setting.PUBLIC_IP).equals("auto");
    }

    /** Whether other hosts cannot connect to this one, because it shares its public address. */
    public boolean sharedNat() {
        return text(Setting.PUBLIC_IP).equals("shared");
    }

    /** The values of a setting as text, separated by commas. */
    public String text(Setting setting) {
        return effective.stream()
                .filter(line -> line.setting() == setting)
                .findFirst()
                .orElseThrow()
                .value();
    }

    /** Whether a setting was given by flag, environment or file, even if it equals the default. */
    public boolean isSet(Setting setting) {
        return effective.stream().anyMatch(line -> line.setting() == setting && !line.isDefault());
    }

    /** The settings that only one of both has set, or that they set to different values. The name of the file does not count. */
    public List<Setting> differences(Config other) {
        return Stream.of(Setting.values())
                .filter(setting -> setting != Setting.CONFIG
                        && (isSet(setting) != other.isSet(setting)
                                || (isSet(setting) && !text(setting).equals(other.text(setting)))))
                .toList();
    }

    /** Returns whether these settings ask for encryption with every peer, given the address on this host's NIC. */
    public boolean encryptsAllPairs(Ipv4 nic) {
        return encrypt == Encrypt.AUTO ? nic.crossesInternet() : encrypt != Encrypt.OFF;
    }

    /** What this host asks for. The stricter wish of two hosts decides whether their packets are encrypted. */
    public enum Encrypt {
        OFF,
        AUTO,
        PREFER,
        REQUIRE
    }

    /** What happens to packets that no access rule allows. */
    public enum AccessMode {
        OFF,
        COUNT,
        ENFORCE
    }

    /** Whether routes use nexthop objects in large meshes. */
    public enum Nexthops {
        AUTO,
        NEVER
    }

    /** What drops tunnel packets that no peer may send. */
    public enum PacketGuard {
        AUTO,
        NFTABLES,
        TC,
        OFF
    }

    /** What peers do with this host's routes after SIGTERM. */
    public enum OnStop {
        STAY,
        LEAVE,
        LEAVE_ON_POWEROFF
    }

    /** The format of log lines. */
    public enum LogFormat {
        TEXT,
        JSON
    }

    /** The least severe level that is logged. */
    public enum LogLevel {
        ERROR,
        WARN,
        INFO,
        DEBUG
    }

    /**
     * A setting as text.
     *
     * @param setting the setting
     * @param value several are separated by commas
     * @param origin its source
     */
    public record Effective(Setting setting, String value, Origin origin) {
        /** Whether it was not given by flag, environment or file. */
        public boolean isDefault() {
            return origin.kind() == Origin.Kind.DEFAULT || origin.kind() == Origin.Kind.MESH;
        }

        /** Whether it comes from a flag or the environment, so that the file has no effect on it. */
        public boolean overridesFile() {
            return isFlag() || origin.kind() == Origin.Kind.VARIABLE || origin.kind() == Origin.Kind.SERVICE_VARIABLE;
        }

        /** Whether it comes from the command line. */
        public boolean isFlag() {
            return origin.kind() == Origin.Kind.FLAG;
        }

        /** The values as environment variables. */
        public static Map<String, String> variables(Stream<Effective> lines) {
            return lines.collect(
                    Collectors.toMap(line -> line.setting.variable(), Effective::value, (first, second) -> first));
        }

        @Override
        public String toString() {
            return setting.key() + ": " + (value.isEmpty() ? "none" : value) + "  # " + origin;
        }
    }
}
