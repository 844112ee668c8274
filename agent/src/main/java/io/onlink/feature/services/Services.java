package io.onlink.feature.services;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.feature.workload.Network;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Tracks the services of the whole mesh, and reports them in the status and the metrics. Any thread may use it. */
public final class Services implements Subsystem {
    private final Supplier<Config> settings;
    private final List<Prefix> subnets;
    private final LocalServices local;
    private final LostServices lost = new LostServices();
    private volatile ServiceDirectory directory;

    /** Creates the subsystem, and passes all arguments on to its {@link LocalServices}. */
    public Services(Supplier<Config> settings, List<Prefix> subnets, Stored<String> drained, Runnable onChange) {
        this.settings = settings;
        this.subnets = subnets;
        this.local = new LocalServices(settings.get(), subnets, drained, onChange);
        this.directory = new ServiceDirectory(settings.get(), PeerView.EMPTY, List.of(), List.of(), Map.of(), false);
    }

    public LocalServices local() {
        return local;
    }

    @Override
    public void begin(Advertisement first) {
        local.start(first);
    }

    @Override
    public Attachment offer(Attachment attachment) {
        return attachment.offering(local.offered());
    }

    @Override
    public void afterPass(PassReport report) {
        ServiceDirectory mesh = new ServiceDirectory(
                settings.get(),
                report.status().view(),
                report.news().known(),
                report.news().absent(),
                report.status().silent(),
                report.status().viewComplete());
        follow(mesh, System.nanoTime());
    }

    void follow(ServiceDirectory mesh, long now) {
        directory = mesh;
        local.follow(mesh, now);
        lost.follow(listings(), now);
    }

    /** Returns this host's name. */
    public String host() {
        return settings.get().nodeName();
    }

    /** Returns the address of each host's name server, by the name of the host. This host is included. */
    public Map<String, Ip> nameServers() {
        Map<String, Ip> servers = new TreeMap<>();
        if (settings.get().dns()) {
            servers.put(host(), Network.RESOLVER);
        }
        for (Peer peer : directory.view().peers()) {
            if (peer.features().contains(Feature.DNS)) {
                Family.IPV4.among(peer.subnets()).stream()
                        .findFirst()
                        .ifPresent(subnet -> servers.put(peer.name().text(), subnet.tunnelAddress()));
            }
        }
        return servers;
    }

    /** Returns the instances on all hosts, ordered by service. Within a service, this host's instances come first. */
    public List<Listing> listings() {
        return directory.with(local.listings());
    }

    /** Returns the services' DNS records in the format of hosts(5), only in the address families that this host has. */
    public String hostsFile() {
        return listings().stream()
                .filter(Listing::isOk)
                .flatMap(one -> one.instance().addresses().stream()
                        .filter(address -> !address.family().among(subnets).isEmpty())
                        .map(address -> address + " " + one.service() + NodeName.DOMAIN + "\n"))
                .sorted()
                .collect(Collectors.joining());
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        if (to.isThorough()) {
            new ServiceNotes(settings.get(), local, listings()).all().forEach(to::problem);
        }
    }

    /** Each host counts only its own instances, so that the number of series does not grow with the square of the mesh. */
    @Override
    public void measure(Readings to) {
        to.set(
                Metric.SERVICE_INSTANCES,
                listings().stream()
                        .filter(one -> one.host().text().equals(host()))
                        .collect(Collectors.toMap(Listing::service, one -> one.isOk() ? 1 : 0, Integer::sum)));
        local.drained().forEach(service -> to.set(Metric.SERVICE_DRAINED, 1, service));
        lost.lastHosts().forEach((service, host) -> to.set(Metric.SERVICE_LOST, 1, service, host.text()));
    }

    @Override
    public void close() {
        local.close();
    }
}
