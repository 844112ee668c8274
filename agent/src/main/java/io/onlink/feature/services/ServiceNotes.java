package io.onlink.feature.services;

import io.onlink.base.config.Config;
import io.onlink.base.config.ServiceRule;
import io.onlink.base.config.Setting;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.Instance.Role;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.services.Listing.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** This class writes the notes of {@code onlink status} about services. An object is used once. */
final class ServiceNotes {
    private final Config config;
    private final LocalServices local;
    private final List<Listing> listings;
    private final List<Problem> notes = new ArrayList<>();

    ServiceNotes(Config config, LocalServices local, List<Listing> listings) {
        this.config = config;
        this.local = local;
        this.listings = listings;
    }

    List<Problem> all() {
        onThisHost();
        onRefusedOffers();
        onSingleServices();
        note(
                "no instance matches these access rules",
                unmatchedRules(),
                "compare the names with 'onlink services'. Containers offer services only on hosts with 'dns: true'");
        note(
                "containers on this host miss instances of these services, because their runtime answers the name"
                        + " itself",
                hidden(),
                "replace the alias by the label onlink.service=NAME. With Docker, also rename a container, host name or"
                        + " Compose service that is called NAME");
        return notes;
    }

    private void onThisHost() {
        if (Sighting.isOutdated(config)) {
            notes.add(Code.SERVICE
                    .note("onlink-containers does not run, so services and their access rules keep their last"
                            + " addresses")
                    .run("run", "systemctl start onlink-dns onlink-containers"));
        }
        List<String> drained = local.drained();
        if (!drained.isEmpty()) {
            String which = drained.contains(LocalServices.ALL) ? "all services" : Problem.some(drained);
            notes.add(Code.SERVICE
                    .note("this host is drained, so DNS leaves out its instances of " + which)
                    .run("to end that", "onlink drain --undo"));
        }
        note(
                "this host has too many instances to advertise these",
                offers(one -> one.state() == State.TOO_MANY),
                "offer at most " + ServiceRule.MAX_INSTANCES + " instances on one host, and fewer if their names are"
                        + " long");
        note(
                "the containers at these addresses have an invalid label or alias",
                local.seen(Sighting.Kind.INVALID).stream()
                        .map(one -> one.addresses().get(0).toString())
                        .toList(),
                "a service has a name of a-z 0-9 _ - , without a dot");
        note(
                "these containers have the label onlink.service, but are not in the network onlink",
                local.outside(),
                "give them that network: --network onlink, or 'networks: [default, onlink]' in Compose."
                        + " With 'network_mode: service:NAME', put the label on that service");
    }

    private void onRefusedOffers() {
        List<String> refused = offers(one -> one.state() == State.REFUSED);
        if (!refused.isEmpty()) {
            boolean follows = config.isFromMesh(Setting.SERVICE_HOSTS);
            notes.add(Code.SERVICE
                    .note("the hosts of these services may not offer them: " + Problem.some(refused))
                    .run(
                            "if the first one is yours, run on " + (follows ? "the authority's host" : "all hosts"),
                            (follows ? "onlink set --all service-hosts+=" : "onlink set service-hosts+=")
                                    + refused.get(0)));
        }
        note(
                "these services have the name of a host, so DNS leaves them out",
                offers(one -> one.state() == State.NAME_OF_HOST),
                "rename the service");
    }

    private void onSingleServices() {
        Predicate<Listing> counts = one -> one.isOk() || one.state() == State.STANDBY;
        Predicate<Listing> isMarked =
                one -> one.instance().role().servesAlone() || one.instance().role() == Role.STANDBY;
        Set<String> single = listings.stream()
                .filter(counts.and(isMarked))
                .map(Listing::service)
                .collect(Collectors.toSet());
        note(
                "these instances of single services wait, and are not in the answers",
                offers(isMarked.and(one -> one.state() == State.STANDBY)),
                "a waiting instance takes over when no other one serves; stop it if its data is outdated");
        note(
                "these offers of single services lack the label onlink.single",
                offers(counts.and(isMarked.negate()).and(one -> single.contains(one.service()))),
                "stop such an instance, or give it the label");
        Map<String, Set<String>> hostsOfAlias = new TreeMap<>();
        for (Listing one : listings) {
            if (one.isOk() && one.instance().role() == Role.ALIAS) {
                hostsOfAlias
                        .computeIfAbsent(one.service(), absent -> new TreeSet<>())
                        .add(one.host().text());
            }
        }
        note(
                "several hosts have the same alias, so clients get all their addresses",
                hostsOfAlias.entrySet().stream()
                        .filter(one -> one.getValue().size() > 1)
                        .map(one -> one.getKey() + " on " + String.join(" and ", one.getValue()))
                        .toList(),
                "replace the alias by the label onlink.service=NAME. For a database, also add onlink.single=true");
    }

    private List<String> unmatchedRules() {
        Set<String> services = listings.stream().map(Listing::service).collect(Collectors.toSet());
        if (config.access() == Config.AccessMode.OFF) {
            return List.of();
        }
        return config.allow().stream()
                .filter(rule -> rule.to().service().stream().anyMatch(name -> !services.contains(name)))
                .map(Object::toString)
                .toList();
    }

    private List<String> hidden() {
        List<Instance> answered = local.seen(Sighting.Kind.LOCAL);
        Set<String> names = answered.stream().map(Instance::service).collect(Collectors.toSet());
        return listings.stream()
                .filter(one -> one.isOk() && names.contains(one.service()))
                .filter(one -> !answered.contains(one.instance().as(Role.REPLICA)))
                .map(Listing::service)
                .distinct()
                .toList();
    }

    private List<String> offers(Predicate<Listing> which) {
        return listings.stream()
                .filter(which)
                .map(one -> one.service() + "@" + one.host())
                .distinct()
                .toList();
    }

    private void note(String text, List<String> subjects, String advice) {
        if (!subjects.isEmpty()) {
            notes.add(Code.SERVICE.note(text + ": " + Problem.some(subjects)).advise(advice));
        }
    }
}
