package io.onlink.feature.workload;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.feature.workload.nft.ForwardRules;
import io.onlink.feature.workload.nft.NatScope;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.rtnetlink.BridgePort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the rules of the settings {@code masquerade} and {@code forward-rules} in the kernel, or removes them. Not thread-safe. */
public final class NetworkRules implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NetworkRules.class);

    private final Config config;
    private final TunnelSettings links;
    private @Nullable NatTable nat;
    private @Nullable NatScope scope;
    private @Nullable ForwardRules forward;
    private List<String> direct = List.of();
    private boolean natWritten;
    private boolean natRemoved;
    private boolean forwardRemoved;
    private final NftTable addition;

    /** Changes nothing yet. {@code addition} has further rules for the table of the masquerading. */
    public NetworkRules(Config config, TunnelSettings links, NftTable addition) {
        this.addition = addition;
        this.config = config;
        this.links = links;
    }

    /** What {@code masquerade} translates on a host with these links. */
    public NatScope scope(List<Link> all) throws KernelException {
        List<String> toPeers = new ArrayList<>(List.of(links.tunnel(), Device.PREFIX + "+"));
        toPeers.addAll(directLinks(all));
        return new NatScope(
                links.subnets(),
                config.overlay(),
                config.lans(),
                config.acceptLans(),
                toPeers,
                needsLoopbackRules() ? links.bridge() : "",
                directLinks(all).isEmpty()
                        ? ContainerBridges.NONE
                        : BridgePort.containerBridges(all, links.bridge(), List.of(links.nodeIp())),
                entrances(config, links.subnets(), all));
    }

    /** Returns from where a host with these links admits new connections to a masqueraded subnet. */
    public static NatScope.Entrances entrances(Config config, List<Prefix> subnets, List<Link> all) {
        Stream<String> local = all.stream().map(Link::name).filter(ContainerBridges::isPrivate);
        List<Prefix> sources = new ArrayList<>(withoutBridge(config, subnets));
        if (config.carriers().direct() == CarrierSettings.Direct.AUTO) {
            sources.addAll(config.overlay());
            sources.addAll(config.acceptLans());
        }
        return new NatScope.Entrances(
                Stream.concat(ownLinks(config).stream(), local).toList(), sources);
    }

    /** Returns the subnets that lie behind links of the user's. The bridge has only the first subnet of each family. */
    static List<Prefix> withoutBridge(Config config, List<Prefix> subnets) {
        return subnets.stream()
                .filter(subnet -> config.bridge().isEmpty()
                        || !subnet.family().among(subnets).get(0).equals(subnet))
                .toList();
    }

    /**
     * The guard of nftables has the same rules in a chain that packets pass anyway. After a change of the settings, the guard loses those
     * rules before this table can get them. So this table has its own rules while the kernel really routes loopback addresses.
     */
    private boolean needsLoopbackRules() throws KernelException {
        return !links.bridge().isEmpty() && (LinkSysctls.routesLoopback(links.bridge()) || !NatTable.seesGuard());
    }

    /** Direct routes share their link with the default route. So rules cover them only if the overlay's addresses tell their packets apart. */
    private List<String> directLinks(List<Link> all) {
        if (config.carriers().direct() != CarrierSettings.Direct.AUTO
                || !config.overlayUnreachable()
                || config.overlay().stream().anyMatch(prefix -> prefix.contains(links.nodeIp()))) {
            return List.of();
        }
        return all.stream()
                .filter(link ->
                        link.allAddresses().anyMatch(address -> address.ip().equals(links.nodeIp())))
                .map(Link::name)
                .toList();
    }

    /** {@code restored} is called if another program had deleted the rules. */
    void masquerade(List<Link> all, Runnable restored) throws KernelException {
        if (!config.masquerade()) {
            if (!natRemoved && NatTable.remove()) {
                LOG.info("removed the masquerading of an earlier run");
            }
            natRemoved = true;
            return;
        }
        NatScope now = scope(all);
        if (nat == null || !now.equals(scope)) {
            closeNat();
            nat = new NatTable(now, addition);
            scope = now;
        }
        boolean deleted = natWritten && !nat.exists();
        if (nat.ensure()) {
            LOG.info("wrote the rules that masquerade {} outside {}", links.subnets(), config.overlay());
            restartFlows(nat::restartUnanswered);
        }
        natWritten = true;
        if (deleted) {
            restored.run();
        }
    }

    /** The kernel translates a flow as it did the first packet, and that packet may have come before these routes. */
    void routesAdded(Set<Prefix> destinations) {
        NatTable table = nat;
        if (table != null && !destinations.isEmpty()) {
            restartFlows(() -> table.restartUnanswered(destinations));
        }
    }

    private interface Restart {
        int run() throws KernelException;
    }

    private static void restartFlows(Restart restart) {
        try {
            int flows = restart.run();
            if (flows > 0) {
                LOG.info("the rules now also apply to earlier flows that had got no answer: {}", flows);
            }
        } catch (KernelException e) {
            LOG.warn(
                    "{}; UDP flows that began earlier are not masqueraded. Run 'modprobe nf_conntrack_netlink'",
                    e.text());
        }
    }

    /** Whether Podman's rules are there. Known only while masquerading is on. */
    boolean seesPodman() throws KernelException {
        return nat != null && nat.seesPodman();
    }

    void forward(List<Link> all) throws KernelException {
        try {
            writeForwardRules(all);
        } catch (KernelException e) {
            // A kernel without nf_tables has no chains of Docker either.
            if (config.forwardRulesAlways() || !NftReader.isUnavailable(e)) {
                throw e;
            }
        }
    }

    private void writeForwardRules(List<Link> all) throws KernelException {
        if (!config.forwardRules()) {
            if (!forwardRemoved && ForwardRules.remove()) {
                LOG.info("removed the forward rules of an earlier run");
            }
            forwardRemoved = true;
            return;
        }
        List<String> now = directLinks(all);
        if (forward == null || !now.equals(direct)) {
            closeForward();
            forward = new ForwardRules(ownLinks(config), now, Family.IPV4.among(config.overlay()))
                    .onlyForDocker(!config.forwardRulesAlways());
            direct = now;
        }
        if (forward.ensure(links.firstSubnets().stream().map(Prefix::family).toList())) {
            LOG.info("wrote the chain {} of iptables", ForwardRules.CHAIN);
        }
    }

    /** The links whose packets a firewall has to forward. A final {@code +} stands for any ending. */
    public static List<String> ownLinks(Config config) {
        return Stream.concat(Stream.of(config.tunnel(), Device.PREFIX + "+"), config.bridge().stream())
                .toList();
    }

    private void closeNat() {
        if (nat != null) {
            nat.close();
            nat = null;
        }
    }

    @Override
    public void close() {
        closeNat();
        closeForward();
    }

    private void closeForward() {
        if (forward != null) {
            forward.close();
            forward = null;
        }
    }
}
