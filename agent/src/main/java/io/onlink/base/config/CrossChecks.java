package io.onlink.base.config;

import io.onlink.base.config.Values.Located;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.base.inet.ServiceNames;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Finds valid values that contradict each other. Invalid values are skipped: they have been reported. */
final class CrossChecks {
    /** Host bits that a subnet needs for the network address, the bridge and a workload. */
    private static final int BRIDGE_BITS = 2;

    /** The MTU of the IPIP tunnel that leaves 1280 bytes for IPv6, which has a GRE header of 4 bytes in addition. */
    private static final int MIN_MTU_WITH_IPV6 = Family.IPV6.minMtu() + 4;

    /** The longest prefix of a subnet that containers and guests share. */
    private static final int DHCP_LENGTH = 28;

    private final Config config;
    private final Values values;

    CrossChecks(Config config, Values values) {
        this.config = config;
        this.values = values;
    }

    void check(List<Located<Prefix>> subnets, List<Located<Seed>> seeds) {
        for (int i = 0; i < subnets.size(); i++) {
            Located<Prefix> subnet = subnets.get(i);
            checkRange(subnet);
            subnets.subList(0, i).stream()
                    .filter(other -> other.value().overlaps(subnet.value()))
                    .forEach(other -> problem(subnet, "overlaps subnet " + other.value()));
            checkOwnAddresses(subnet);
        }
        for (Located<Seed> seed : seeds) {
            seed.value().address().ifPresent(address -> checkSeed(subnets, seed, address));
        }
        if (config.authority().isPresent() && config.grant().isEmpty() && values.valid(Setting.GRANT)) {
            values.problem(Setting.GRANT, "missing; it is required with authority. 'onlink authority sign' creates it");
        }
        config.autoSubnet().ifPresent(this::checkAuto);
        checkIpv6();
        checkBridge();
        checkWorkloads();
        checkDns();
        checkDhcp();
        var unused = values.one(Setting.FAST_PATH, ValueParser::bool, false);
        checkServices();
        checkAccess();
        checkPorts();
        checkKeys();
        if (config.sharedNat()) {
            checkSharedNat();
        }
        checkLans();
    }

    private void checkLans() {
        for (Prefix lan : config.lans()) {
            objection(lan).ifPresent(text -> values.problem(Setting.LAN, lan + " " + text));
        }
        if (!config.lans().isEmpty() && config.subnets().size() + config.lans().size() > Config.MAX_SUBNETS_WITH_IPV6) {
            values.problem(
                    Setting.LAN,
                    "and subnet have more than " + Config.MAX_SUBNETS_WITH_IPV6
                            + " values together; combine some into shorter prefixes");
        }
        // Address translation tells packets for a LAN by the link that they leave through.
        if (config.carriers().direct() == CarrierSettings.Direct.AUTO
                && !config.acceptLans().isEmpty()) {
            values.problem(Setting.ACCEPT_LANS, "needs a tunnel to each gateway; set direct to off");
        }
    }

    private Optional<String> objection(Prefix lan) {
        if (!lan.base().isUnicast() || !lan.last().isUnicast()) {
            return Optional.of("contains addresses that cannot be routed");
        }
        if (config.lans().stream().anyMatch(other -> !other.equals(lan) && other.contains(lan))) {
            return Optional.of("is inside another value; remove it");
        }
        if (!values.valid(Setting.OVERLAY_CIDR, Setting.SUBNET)) {
            return Optional.empty();
        }
        if (config.overlay().stream().anyMatch(lan::overlaps)) {
            return Optional.of("overlaps overlay-cidr; set that to a prefix that only the subnets of this mesh use");
        }
        return config.has(lan.family())
                ? Optional.empty()
                : Optional.of("needs an " + lan.family() + " subnet on this host");
    }

    private void checkSharedNat() {
        if (!config.probe()
                || config.guard() == Config.PacketGuard.TC
                || config.carriers().wireGuard() == CarrierSettings.WireGuard.NEVER
                || config.carriers().relay() == CarrierSettings.Relay.OFF) {
            values.problem(
                    Setting.PUBLIC_IP,
                    "shared NAT needs WireGuard, relays, probes and a guard other than tc; leave those"
                            + " settings at their defaults");
        }
        // Relays and Prometheus use the tunnel address, and other hosts expect it in the lowest subnet.
        List<Prefix> ipv4 = Family.IPV4.among(config.subnets());
        if (values.valid(Setting.SUBNET)
                && (!config.has(Family.IPV4) || (!ipv4.isEmpty() && !ipv4.get(0).equals(Collections.min(ipv4))))) {
            values.problem(Setting.SUBNET, "shared NAT needs an IPv4 subnet; of several, give the lowest one first");
        }
    }

    private void checkRange(Located<Prefix> subnet) {
        Prefix prefix = subnet.value();
        Family family = prefix.family();
        List<Prefix> overlay = family.among(config.overlay());
        int shortest = config.minPrefixLength().of(family);
        if (!prefix.base().isUnicast() || !prefix.last().isUnicast()) {
            problem(
                    subnet,
                    family == Family.IPV4
                            ? "contains addresses that no host can have: 0/8, loopback, multicast or reserved"
                            : "cannot be routed; use unique local addresses, such as fd42:1::/64, or global ones");
        } else if (values.valid(Setting.OVERLAY_CIDR) && overlay.stream().noneMatch(one -> one.contains(prefix))) {
            problem(
                    subnet,
                    overlay.isEmpty()
                            ? "is outside overlay-cidr, which has no " + family + " prefix; add one on all hosts"
                            : "is outside overlay-cidr " + join(overlay));
        } else if (values.valid(Setting.MIN_PREFIX_LENGTH) && prefix.length() < shortest) {
            problem(subnet, "is shorter than min-prefix-length " + shortest);
        }
    }

    private void checkIpv6() {
        if (!config.has(Family.IPV6)) {
            return;
        }
        if (config.subnets().size() > Config.MAX_SUBNETS_WITH_IPV6) {
            values.problem(
                    Setting.SUBNET,
                    "has " + config.subnets().size() + " values, but with IPv6 the limit is "
                            + Config.MAX_SUBNETS_WITH_IPV6 + "; combine them into shorter prefixes");
        }
        if (config.mtu().orElse(MIN_MTU_WITH_IPV6) < MIN_MTU_WITH_IPV6) {
            values.problem(Setting.MTU, "is too small for IPv6; use " + MIN_MTU_WITH_IPV6 + " or more");
        }
    }

    private void checkAuto(PrefixLengths lengths) {
        if (values.valid(Setting.OVERLAY_CIDR, Setting.SUBNET)) {
            for (Family family : Family.values()) {
                checkAuto(family, lengths.of(family));
            }
            if (config.has(Family.IPV4) && config.has(Family.IPV6) && values.valid(Setting.SUBNET)) {
                checkRoomForIpv4Bits(lengths.ipv6());
            }
        }
    }

    private void checkAuto(Family family, int length) {
        List<Prefix> overlay = family.among(config.overlay());
        int shortest = config.minPrefixLength().of(family);
        if (overlay.isEmpty()) {
            if (values.contains(Setting.SUBNET, "auto/" + length)) {
                values.problem(
                        Setting.SUBNET,
                        "auto/" + length + " is for " + family
                                + ", but overlay-cidr has no such prefix; add one on all hosts");
            }
        } else if (overlay.stream().noneMatch(one -> one.length() <= length)) {
            values.problem(
                    Setting.SUBNET,
                    "overlay-cidr " + join(overlay) + " is too small for a /" + length
                            + "; use a shorter prefix there, or smaller subnets, such as auto/"
                            + Math.min(family.bits(), overlay.get(0).length() + family.bits() / 8));
        } else if (family == Family.IPV6
                && !overlay.stream().allMatch(one -> one.base().isUnicast())) {
            values.problem(
                    Setting.SUBNET,
                    "auto needs unique local or global IPv6 addresses in overlay-cidr, such as fd42::/48");
        } else if (values.valid(Setting.MIN_PREFIX_LENGTH) && length < shortest) {
            values.problem(Setting.SUBNET, "auto/" + length + " is shorter than min-prefix-length " + shortest);
        }
    }

    /** An automatic IPv6 subnet ends with the last bits of the IPv4 subnet. All bits that can differ must fit. */
    private void checkRoomForIpv4Bits(int length) {
        List<Prefix> ipv4 = Family.IPV4.among(config.overlay());
        Prefix all = ipv4.get(0);
        while (!ipv4.stream().allMatch(all::contains)) {
            all = Prefix.of(all.base(), all.length() - 1);
        }
        int longest = length - (Family.IPV4.bits() - all.length());
        Prefix ipv6 = Family.IPV6.among(config.overlay()).get(0);
        if (ipv6.length() > longest) {
            values.problem(
                    Setting.SUBNET,
                    "auto needs a /" + length + " in " + ipv6 + " for each address in " + all
                            + "; use a /" + longest
                            + " or shorter in overlay-cidr, or smaller IPv6 subnets, such as auto/"
                            + Math.min(Family.IPV6.bits(), length + ipv6.length() - longest));
        }
    }

    private void checkOwnAddresses(Located<Prefix> subnet) {
        config.nodeIp()
                .filter(subnet.value()::contains)
                .ifPresent(ip -> problem(
                        subnet,
                        "contains the node IP " + ip
                                + ", which must be outside the overlay; to offer that network, use the setting lan"));
        config.publicIp()
                .filter(subnet.value()::contains)
                .ifPresent(
                        ip -> problem(subnet, "contains the public-ip " + ip + ", which must be outside the overlay"));
        config.bind()
                .filter(subnet.value()::contains)
                .ifPresent(ip ->
                        problem(subnet, "contains the bind address " + ip + ", which must be outside the overlay"));
    }

    private void checkSeed(List<Located<Prefix>> subnets, Located<Seed> seed, Ipv4 address) {
        subnets.stream()
                .filter(subnet -> subnet.value().contains(address))
                .forEach(subnet -> values.problem(
                        Setting.SEED,
                        seed.origin(),
                        address + " is in this node's subnet " + subnet.value() + "; give the seed's node IP"));
    }

    private void checkBridge() {
        if (config.bridge().isEmpty() || !values.valid(Setting.BRIDGE)) {
            return;
        }
        if (values.valid(Setting.TUNNEL) && config.bridge().get().equals(config.tunnel())) {
            values.problem(Setting.BRIDGE, "'" + config.tunnel() + "' is the tunnel");
        }
        for (Family family : Family.values()) {
            Optional<Prefix> first = family.among(config.subnets()).stream().findFirst();
            int length = first.map(Prefix::length)
                    .or(() -> config.autoSubnet().map(auto -> auto.of(family)))
                    .orElse(0);
            int longest = family.bits() - BRIDGE_BITS;
            if (length > longest) {
                values.problem(
                        Setting.BRIDGE,
                        "subnet " + first.map(Prefix::toString).orElse("auto/" + length)
                                + " has no address for a bridge; use a /" + longest + " or shorter");
            }
        }
    }

    private void checkWorkloads() {
        if (config.cni().isPresent() && config.bridge().isEmpty() && values.valid(Setting.BRIDGE)) {
            values.problem(Setting.CNI, "needs a bridge for the containers; set bridge, such as onlink0");
        }
    }

    private void checkDns() {
        if (!values.one(Setting.DNS, ValueParser::bool, false)) {
            return;
        }
        if (config.kubernetes()) {
            values.problem(Setting.DNS, "Kubernetes has its own DNS; remove this setting");
        } else if (values.has(Setting.SUBNET)
                && values.valid(Setting.SUBNET, Setting.OVERLAY_CIDR)
                && !config.has(Family.IPV4)) {
            values.problem(Setting.DNS, "needs an IPv4 subnet; add one, or set dns to false");
        } else if (config.nodeName().matches("\\..*|.*\\.\\..*|.*\\.")) {
            values.problem(
                    Setting.DNS, "the node-name has an empty label, so it is no DNS name; choose another node-name");
        }
    }

    private void checkDhcp() {
        if (!values.one(Setting.DHCP, ValueParser::bool, false)) {
            return;
        }
        int length = config.autoSubnet()
                .map(lengths -> lengths.of(Family.IPV4))
                .or(() ->
                        Family.IPV4.among(config.subnets()).stream().findFirst().map(Prefix::length))
                .orElse(0);
        if (!config.dns() || config.bridge().isEmpty()) {
            values.problem(Setting.DHCP, "needs 'dns: true' and a bridge, such as 'bridge: mybr0'");
        } else if (length > DHCP_LENGTH) {
            values.problem(Setting.DHCP, "needs a subnet of the size /" + DHCP_LENGTH + " or larger");
        }
    }

    private void checkServices() {
        var unusedNames = values.manyUnless("none", Setting.SERVICE, ServiceRule.MAX_INSTANCES, ServiceNames::name);
        var unusedRules = values.manyUnless("none", Setting.SERVICE_HOSTS, ServiceRule.MAX_RULES, ServiceRule::parse);
    }

    private void checkAccess() {
        var unused = values.one(Setting.SHARED_RULES, ValueParser::bool, false);
        Config.AccessMode mode = values.one(
                Setting.ACCESS, text -> ValueParser.choice(Config.AccessMode.class, text), Config.AccessMode.OFF);
        if (!values.manyUnless("none", Setting.ALLOW, AccessRule.MAX_RULES, new AccessRule.ListParser()::next)
                        .isEmpty()
                && !config.isSet(Setting.ACCESS)) {
            values.problem(
                    Setting.ALLOW,
                    "has no effect without access; rules belong on the host that receives the connection. If that is this host, set access to count, enforce or off");
        }
        if (mode != Config.AccessMode.OFF
                && (config.guard() == Config.PacketGuard.TC || config.guard() == Config.PacketGuard.OFF)) {
            values.problem(
                    Setting.ACCESS,
                    "needs the packet guard of nftables, which checks the sources of packets; set guard to auto");
        }
    }

    private void checkPorts() {
        if (!values.valid(Setting.GOSSIP_PORT, Setting.HTTP, Setting.BIND, Setting.NODE_IP)
                || config.http().isEmpty()
                || config.http().get().port() != config.gossipPort()) {
            return;
        }
        // Both are empty for a node IP that the agent detects.
        Optional<Ipv4> http = config.http().get().address().or(config::nodeIp);
        Optional<Ipv4> gossip = config.bind().or(config::nodeIp);
        Optional<Ipv4> any = Optional.of(Ipv4.ANY);
        if (http.equals(gossip) || http.equals(any) || gossip.equals(any)) {
            values.problem(
                    Setting.HTTP, "port " + config.gossipPort() + " is also the gossip port; change one of them");
        }
    }

    private void checkKeys() {
        if (config.acceptKeys() && config.kubernetes()) {
            values.problem(
                    Setting.ACCEPT_KEYS,
                    "cannot be used with kubernetes: new nodes would get the old key from the Secret; change the key there");
        }
        if (config.insecure() && !values.origin(Setting.KEY_FILE).equals(Origin.DEFAULT)) {
            values.problem(Setting.INSECURE, "and key-file are both set; remove one of them");
        }
    }

    private void problem(Located<Prefix> subnet, String text) {
        values.problem(Setting.SUBNET, subnet.origin(), subnet.value() + " " + text);
    }

    private static String join(List<Prefix> prefixes) {
        return String.join(",", prefixes.stream().map(Prefix::toString).toList());
    }
}
