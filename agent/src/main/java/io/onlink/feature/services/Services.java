package io.onlink.feature.services;

import io.onlink.base.config.Config;
import io.onlink.base.config.ServiceRule;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.feature.Subsystem;
import io.onlink.feature.services.Listing.State;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The services of the whole mesh as this host sees them, with their notes and their metric. Any thread. */
public final class Services implements Subsystem {
    private final Config config;
    private final List<Prefix> subnets;
    private final LocalServices local;
    private volatile ServiceDirectory directory;

    /** The arguments are those of {@link LocalServices}. */
    public Services(Config config, List<Prefix> subnets, Runnable onChange) {
        this.config = config;
        this.subnets = subnets;
        this.local = new LocalServices(config, subnets, onChange);
        this.directory = new ServiceDirectory(config, PeerView.EMPTY, List.of(), List.of(), Map.of());
    }

    public LocalServices local() {
        return local;
    }

    @Override
    public void afterPass(PassReport report) {
        follow(new ServiceDirectory(
                config,
                report.status().view(),
                report.news().known(),
                report.news().absent(),
                report.status().silent()));
    }

    void follow(ServiceDirectory now) {
        directory = now;
    }

    /** Ordered by service. The instances of this host come first. */
    public List<Listing> listings() {
        return directory.with(local.listings());
    }

    /** The answers of DNS in the format of hosts(5). They have only the families that this host has. */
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
        if (!to.isThorough()) {
            return;
        }
        List<Listing> all = listings();
        if (Sighting.isOutdated(config)) {
            to.problem(Code.SERVICE
                    .note(
                            "onlink-containers does not run, so services and their access rules keep their last addresses")
                    .run("run", "systemctl start onlink-dns onlink-containers"));
        }
        List<String> refused = offers(all, State.REFUSED);
        note("the hosts of these services may not offer them", refused)
                .ifPresent(note -> to.problem(note.run(
                        "if the first one is yours, run on all hosts", "onlink set service-hosts+=" + refused.get(0))));
        note("these services have the name of a host, so DNS leaves them out", offers(all, State.NAME_OF_HOST))
                .ifPresent(note -> to.problem(note.advise("rename the service")));
        note("this host has too many instances to advertise these", offers(all, State.TOO_MANY))
                .ifPresent(note -> to.problem(note.advise("offer at most " + ServiceRule.MAX_INSTANCES
                        + " instances on one host, and fewer if their names are long")));
        note(
                        "the containers at these addresses have an invalid label or alias",
                        local.seen(Sighting.Kind.INVALID).stream()
                                .map(one -> one.addresses().get(0).toString())
                                .toList())
                .ifPresent(note -> to.problem(note.advise("a service has a name of a-z 0-9 _ - , without a dot")));
        note(
                        "no instance matches these access rules",
                        config.allow().stream()
                                .filter(rule -> config.access() != Config.AccessMode.OFF
                                        && rule.to()
                                                .service()
                                                .filter(name -> all.stream()
                                                        .map(Listing::service)
                                                        .noneMatch(name::equals))
                                                .isPresent())
                                .map(Object::toString)
                                .toList())
                .ifPresent(
                        note -> to.problem(
                                note.advise(
                                        "compare the names with 'onlink services'. Containers offer services only on hosts with 'dns: true'")));
        note(
                        "containers on this host miss instances of these services, because their runtime answers the name itself",
                        hidden(all))
                .ifPresent(
                        note -> to.problem(
                                note.advise(
                                        "replace the alias by the label onlink.service=NAME. With Docker, also rename a container or Compose service that is called NAME")));
    }

    private static List<String> offers(List<Listing> all, State state) {
        return all.stream()
                .filter(one -> one.state() == state)
                .map(one -> one.service() + "@" + one.host())
                .distinct()
                .toList();
    }

    private List<String> hidden(List<Listing> all) {
        List<Instance> answered = local.seen(Sighting.Kind.LOCAL);
        Set<String> names = answered.stream().map(Instance::service).collect(Collectors.toSet());
        return all.stream()
                .filter(one -> one.isOk() && names.contains(one.service()) && !answered.contains(one.instance()))
                .map(Listing::service)
                .distinct()
                .toList();
    }

    private static Optional<Problem> note(String text, List<String> subjects) {
        return subjects.isEmpty()
                ? Optional.empty()
                : Optional.of(Code.SERVICE.note(text + ": " + Problem.some(subjects)));
    }

    /** Each host counts only its own instances, so that the number of series does not grow with the square of the mesh. */
    @Override
    public void measure(Readings to) {
        to.set(
                Metric.SERVICE_INSTANCES,
                listings().stream()
                        .filter(one -> one.host().text().equals(config.nodeName()))
                        .collect(Collectors.toMap(Listing::service, one -> one.isOk() ? 1 : 0, Integer::sum)));
    }

    @Override
    public void close() {
        local.close();
    }
}
