package io.onlink.feature.access;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.AccessRule.Hosts;
import io.onlink.base.config.AccessRule.Ports;
import io.onlink.base.config.AccessRule.Protocol;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.path.probe.HostQuestions;
import io.onlink.feature.path.probe.Probes;
import io.onlink.feature.services.Sighting;
import io.onlink.linux.model.Device;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the access rules mean on this host. {@link AccessLayout} tells the kernel the same. Immutable. */
public final class AccessPolicy {
    private static final int DNS_PORT = 53;

    private final Config config;
    private final List<Prefix> subnets;
    private final List<Instance> instances;
    private final List<AccessRule> rules;
    private final List<Ports> ownPorts = new ArrayList<>();

    /**
     * Whether a flow passes with {@code access: enforce}.
     *
     * @param rule the first one that allows it
     * @param reason for people
     */
    public record Decision(boolean passes, Optional<AccessRule> rule, String reason) {
        private static Decision always(String reason) {
            return new Decision(true, Optional.empty(), reason);
        }
    }

    /** The policy of a host with these settings and subnets, on which no service runs. */
    public AccessPolicy(Config config, List<Prefix> subnets) {
        this(config, subnets, List.of());
    }

    /** The same with the instances that run on this host now. */
    public static AccessPolicy now(Config config, List<Prefix> subnets) {
        return new AccessPolicy(config, subnets, Sighting.running(config, subnets));
    }

    AccessPolicy(Config config, List<Prefix> subnets, List<Instance> instances) {
        this.config = config;
        this.subnets = List.copyOf(subnets);
        // At boot there is no instance, and the setting service-hosts may be invalid.
        this.instances = instances.stream()
                .filter(one -> config.mayOffer().test(one.service(), config.nodeName()))
                .toList();
        this.rules = config.allow().stream()
                .filter(rule -> withAddresses(rule).findAny().isPresent())
                .toList();
        Stream.of(Probes.PORT, HostQuestions.UNUSED_PORT, Device.RELAY_PORT)
                .forEach(port -> ownPorts.add(Ports.of(Protocol.UDP, port)));
        ownPorts.add(Ports.of(Protocol.TCP, config.gossipPort()));
        config.http()
                .filter(http -> http.address().filter(Ipv4::isLoopback).isEmpty())
                .ifPresent(http -> ownPorts.add(Ports.of(Protocol.TCP, http.port())));
        if (config.dns()) {
            ownPorts.addAll(List.of(Ports.of(Protocol.UDP, DNS_PORT), Ports.of(Protocol.TCP, DNS_PORT)));
        }
    }

    /** What a rule means here: itself if its TO fits this host, or else one rule for each local address of its service. */
    private Stream<AccessRule> withAddresses(AccessRule rule) {
        if (rule.to().covers(config.nodeName()) || names(rule, subnets) || names(rule, config.lans())) {
            return Stream.of(rule);
        }
        Optional<String> service = rule.to().service();
        return instances.stream()
                .filter(one -> service.equals(Optional.of(one.service())))
                .flatMap(one -> one.addresses().stream())
                .map(address -> new AccessRule(rule.from(), rule.ports(), Hosts.at(address)));
    }

    /** The {@link #rules} with addresses in place of services. */
    List<AccessRule> forKernel() {
        return rules.stream().flatMap(this::withAddresses).toList();
    }

    /** The policy while these instances run. */
    AccessPolicy with(List<Instance> running) {
        return running.equals(instances) ? this : new AccessPolicy(config, subnets, running);
    }

    /** Whether the rule's TO is a prefix that overlaps one of these networks. */
    static boolean names(AccessRule rule, List<Prefix> networks) {
        return rule.to()
                .prefix()
                .filter(prefix -> networks.stream().anyMatch(prefix::overlaps))
                .isPresent();
    }

    Config config() {
        return config;
    }

    List<Prefix> subnets() {
        return subnets;
    }

    /** The rules whose TO fits this host. */
    List<AccessRule> rules() {
        return rules;
    }

    /** The ports that Onlink needs at the {@link #tunnelAddress}. */
    List<Ports> ownPorts() {
        return List.copyOf(ownPorts);
    }

    Optional<Ip> tunnelAddress(Family family) {
        return family.among(subnets).stream().findFirst().map(Prefix::tunnelAddress);
    }

    /** The addresses of the tunnel and the bridge. Every host may ping them. */
    List<Ip> hostAddresses(Family family) {
        return family.among(subnets).stream()
                .limit(1)
                .flatMap(subnet -> Stream.concat(
                        Stream.of(subnet.tunnelAddress()), config.bridge().map(any -> subnet.firstHost()).stream()))
                .distinct()
                .toList();
    }

    /** The networks from which packets can come through the mesh. */
    private List<Prefix> mesh() {
        return Stream.concat(config.overlay().stream(), config.acceptLans().stream())
                .toList();
    }

    /** Whether the address is in one of this host's subnets or LANs. */
    public boolean protects(Ip address) {
        return isIn(address, subnets) || isIn(address, config.lans());
    }

    /** Judges a flow. {@code sender} is the peer in whose subnet the source is. ICMP counts as a ping. */
    public Decision decide(Flow flow, Optional<NodeName> sender) {
        Ip to = flow.destination();
        boolean toSubnet = isIn(to, subnets);
        if (!protects(to)) {
            return Decision.always("the rules cover only this host's subnets and LANs");
        } else if (isIn(flow.source(), subnets)) {
            return Decision.always("traffic within a host is not filtered");
        } else if (!toSubnet && (!isIn(flow.source(), mesh()) || isIn(flow.source(), config.lans()))) {
            return Decision.always("a LAN is filtered only for packets from the mesh");
        } else if (tunnelAddress(to.family()).equals(Optional.of(to)) && ownPorts.contains(flow.port())) {
            return Decision.always("Onlink needs this port");
        } else if (flow.port().equals(Ports.ICMP) && hostAddresses(to.family()).contains(to)) {
            return Decision.always("every host may ping this host");
        }
        return rules.stream()
                .filter(rule -> rule.ports().contains(flow.port()))
                .filter(rule -> withAddresses(rule)
                        .anyMatch(one -> one.to().prefix().isEmpty()
                                ? toSubnet
                                : one.to().contains(to)))
                .filter(rule -> rule.from().contains(flow.source())
                        || sender.filter(name -> rule.from().covers(name.text()))
                                .isPresent())
                .findFirst()
                .map(rule -> new Decision(true, Optional.of(rule), "a rule allows it"))
                .orElse(new Decision(false, Optional.empty(), "no rule allows it"));
    }

    /** Whether a peer has sent this flow to find out which subnet has the tunnel address. */
    boolean isSearch(Flow flow) {
        return ownPorts.contains(flow.port())
                && subnets.stream().map(Prefix::tunnelAddress).anyMatch(flow.destination()::equals);
    }

    /** A rule that allows the flow. It has a TO, so that it opens no other host that shares the list. */
    public AccessRule ruleFor(Flow flow, Senders senders) {
        Hosts from = senders.nameInRules(flow.source()).flatMap(Hosts::named).orElse(Hosts.at(flow.source()));
        // The host's own address also has other programs than its services.
        Optional<String> service = instances.stream()
                .filter(one -> one.addresses().contains(flow.destination())
                        && !hostAddresses(flow.destination().family()).contains(flow.destination()))
                .map(one -> one.service() + NodeName.DOMAIN)
                .findFirst();
        Hosts to = Hosts.named(service.orElse(config.nodeName()))
                .filter(any -> isIn(flow.destination(), subnets))
                .orElse(Hosts.at(flow.destination()));
        return new AccessRule(from, flow.port(), to);
    }

    private static boolean isIn(Ip address, List<Prefix> networks) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }
}
