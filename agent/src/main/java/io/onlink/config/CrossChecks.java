package io.onlink.config;

import io.onlink.config.Values.Located;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import java.util.List;

/** Finds valid values that contradict each other. Invalid values are skipped: they have been reported. */
final class CrossChecks {
    /** The tunnel has the network address of the subnet. A longer prefix leaves no address for the bridge. */
    private static final int MAX_BRIDGE_LENGTH = 30;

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
        checkBridge();
        checkPorts();
        checkKeys();
    }

    private void checkRange(Located<Prefix> subnet) {
        Prefix prefix = subnet.value();
        if (!prefix.base().isUnicast() || !prefix.last().isUnicast()) {
            problem(subnet, "contains addresses that no host can have: 0/8, loopback, multicast or reserved");
        } else if (values.valid(Setting.OVERLAY_CIDR)
                && config.overlay().stream().noneMatch(overlay -> overlay.contains(prefix))) {
            problem(subnet, "is outside overlay-cidr " + join(config.overlay()));
        } else if (values.valid(Setting.MIN_PREFIX_LENGTH) && prefix.length() < config.minPrefixLength()) {
            problem(subnet, "is shorter than min-prefix-length " + config.minPrefixLength());
        }
    }

    private void checkAuto(int length) {
        if (values.origin(Setting.OVERLAY_CIDR).equals(RawSettings.DEFAULT)) {
            values.problem(
                    Setting.SUBNET,
                    "auto needs overlay-cidr, the same on all hosts: a prefix that only this mesh uses, such as"
                            + " 10.42.0.0/16");
        } else if (values.valid(Setting.OVERLAY_CIDR)
                && config.overlay().stream().noneMatch(overlay -> overlay.length() <= length)) {
            values.problem(
                    Setting.SUBNET,
                    "overlay-cidr " + join(config.overlay()) + " is too small for a /" + length
                            + "; use a shorter prefix there, or smaller subnets, such as auto/"
                            + Math.min(32, config.overlay().get(0).length() + 4));
        } else if (values.valid(Setting.MIN_PREFIX_LENGTH) && length < config.minPrefixLength()) {
            values.problem(
                    Setting.SUBNET,
                    "auto/" + length + " is shorter than min-prefix-length " + config.minPrefixLength());
        }
    }

    private void checkOwnAddresses(Located<Prefix> subnet) {
        config.nodeIp()
                .filter(subnet.value()::contains)
                .ifPresent(ip -> problem(subnet, "contains the node IP " + ip + ", which must be outside the overlay"));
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
        int length = config.subnets().isEmpty()
                ? config.autoSubnet().orElse(0)
                : config.subnets().get(0).length();
        if (length > MAX_BRIDGE_LENGTH) {
            String subnet = config.subnets().isEmpty()
                    ? "auto/" + length
                    : config.subnets().get(0).toString();
            values.problem(
                    Setting.BRIDGE,
                    "subnet " + subnet + " has no address for a bridge; use a /" + MAX_BRIDGE_LENGTH + " or shorter");
        }
    }

    private void checkPorts() {
        if (!values.valid(Setting.GOSSIP_PORT, Setting.HTTP, Setting.BIND, Setting.NODE_IP)
                || config.http().isEmpty()
                || config.http().get().port() != config.gossipPort()) {
            return;
        }
        Ipv4 http = config.http().get().address();
        boolean same = config.bind()
                .or(config::nodeIp)
                .map(gossip -> gossip.equals(http) || gossip.equals(Ipv4.ANY))
                .orElse(false);
        if (same || http.equals(Ipv4.ANY)) {
            values.problem(
                    Setting.HTTP, "port " + config.gossipPort() + " is also the gossip port; change one of them");
        }
    }

    private void checkKeys() {
        if (config.insecure() && !values.origin(Setting.KEY_FILE).equals(RawSettings.DEFAULT)) {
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
