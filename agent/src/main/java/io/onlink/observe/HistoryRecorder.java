package io.onlink.observe;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Route;
import io.onlink.observe.history.ChangeAttribution;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent.What;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This class turns the report of each round of the agent's main loop into events that {@code onlink history} shows.
 * Only the thread of that loop uses it.
 */
public final class HistoryRecorder {
    /**
     * One round of the agent's main loop records at most this many events of each of these kinds: repairs of kernel
     * settings, new conflicts with other programs' routes, and resolved conflicts. Further events are only counted, so
     * that they do not push older entries out of {@code onlink history}.
     */
    private static final int MAX_ENTRIES = 16;

    /**
     * One round of the main loop records at most this many joining peers individually, and only counts the rest. The
     * limit is needed because all peers appear at once at the agent's first start.
     */
    static final int MAX_JOINED = 100;

    private final History history;
    private final ChangeAttribution attribution;
    private final MemberEvents events = new MemberEvents();

    /** These are the peers from the previous round of the agent's main loop, sorted by name. */
    private List<Peer> peers = List.of();

    private final Map<NodeName, Departure> departed = new HashMap<>();

    /**
     * The agent had these peers before its restart. Until gossip has found all members, this map keeps them from being
     * recorded as newly joined.
     */
    private final Map<NodeName, Advertisement> previous = new HashMap<>();

    private List<Hop> hops = List.of();
    private Set<Prefix> conflicts = Set.of();
    private boolean isolated;

    public HistoryRecorder(History history, ChangeAttribution attribution) {
        this.history = history;
        this.attribution = attribution;
    }

    /** Sets the peers from before this agent's restart, so that they are not recorded as joining again. */
    public void continueWith(List<Advertisement> stored) {
        stored.forEach(advert -> previous.put(advert.name(), advert));
    }

    /** Returns the total numbers of peer joins, leaves, failures and flaps that this recorder has seen. */
    public MemberEvents events() {
        return events;
    }

    /**
     * Records the changes that one round of the agent's main loop reports. {@code now} is in nanoseconds, from the same
     * monotonic clock that {@link ChangeAttribution} uses.
     */
    public void record(PassReport report, long now) {
        isolation(report.members().guarded() > 0);
        departed.putAll(report.news().departed());
        if (report.result() == null) {
            return;
        }
        peers(report.result().view(), report.peers(), now);
        if (report.status().viewComplete()) {
            previous.clear();
        }
        carriers(report.result().hops());
        report.news()
                .rejections()
                .forEach(rejection -> history.add(
                        What.REFUSED,
                        rejection.member(),
                        rejection.text(),
                        Map.of("reason", rejection.reason().label())));
        report.newMtu().ifPresent(this::newMtu);
        repairs(report.repairs(), now);
        conflicts(report.conflicts());
    }

    private void isolation(boolean now) {
        if (now && !isolated) {
            String text = "this host may be isolated: no other node is heard; keeping the routes of silent peers";
            history.add(What.GUARDED, "", text, Map.of());
        } else if (isolated && !now) {
            String text = "this host is connected again: a host answers; checking the silent peers once more";
            history.add(What.RELEASED, "", text, Map.of());
        }
        isolated = now;
    }

    private void peers(PeerView view, PeerIndex agents, long now) {
        events.forgetOld(now);
        List<Peer> gone = new ArrayList<>();
        int joined = 0;
        int next = 0;
        for (Peer peer : view.peers()) {
            while (next < peers.size() && isBefore(peers.get(next).name(), peer.name())) {
                gone.add(peers.get(next++));
            }
            if (next < peers.size() && peers.get(next).name().equals(peer.name())) {
                compare(peers.get(next++), peer);
                continue;
            }
            Advertisement known = previous.remove(peer.name());
            if (known != null
                    && known.address().equals(peer.hostAddress())
                    && known.subnets().containsAll(peer.subnets())) {
                continue;
            }
            events.joined(peer.name(), agents.agentOf(peer));
            if (++joined <= MAX_JOINED) {
                compare(null, peer);
            }
        }
        gone.addAll(peers.subList(next, peers.size()));
        if (joined > MAX_JOINED) {
            String more = Integer.toString(joined - MAX_JOINED);
            history.addAndLog(What.JOINED, "", "and " + more + " more peers joined", Map.of("more", more));
        }
        gone.forEach(peer -> gone(peer, departed.get(peer.name()), view, now));
        peers = view.peers();
        departed.clear();
    }

    private static boolean isBefore(NodeName one, NodeName other) {
        return !one.equals(other) && one.compareTo(other) < 0;
    }

    private void carriers(List<Hop> now) {
        if (now.equals(hops) || hasOneCarrier(hops, now)) {
            hops = now;
            return;
        }
        Map<List<?>, String> before = new HashMap<>();
        hops.forEach(hop ->
                before.put(List.of(hop.peer().name(), hop.family()), hop.way().text()));
        for (Hop hop : now) {
            String name = hop.peer().name().text();
            String carrier = hop.way().text();
            String old = before.getOrDefault(List.of(hop.peer().name(), hop.family()), carrier);
            if (!old.equals(carrier)) {
                String text = hop.family() + " packets to " + name + " use " + carrier + " instead of " + old;
                history.addAndLog(
                        What.CARRIER_CHANGED,
                        name,
                        text,
                        new TreeMap<>(Map.of("carrier", carrier, "carrier_before", old)));
            }
        }
        hops = now;
    }

    private static boolean hasOneCarrier(List<Hop> before, List<Hop> now) {
        Map<Family, String> carriers = new EnumMap<>(Family.class);
        return Stream.concat(before.stream(), now.stream())
                .allMatch(hop -> hop.way()
                        .text()
                        .equals(carriers.computeIfAbsent(
                                hop.family(), any -> hop.way().text())));
    }

    private void compare(@Nullable Peer before, Peer now) {
        String name = now.name().text();
        if (before == null) {
            history.addAndLog(What.JOINED, name, "peer " + name + " joined: " + describe(now), details(now));
            return;
        }
        if (!before.hostAddress().shown().equals(now.hostAddress().shown())) {
            Map<String, String> details = details(now);
            details.put("node_ip_before", before.hostAddress().shown().toString());
            String text = "peer " + name + " moved from " + before.hostAddress() + " to " + now.hostAddress();
            history.addAndLog(What.READDRESSED, name, text, details);
        }
        if (!before.subnets().equals(now.subnets())) {
            Map<String, String> details = details(now);
            details.put("subnets_before", join(before.subnets()));
            String text = "peer " + name + " has " + join(now.subnets()) + " instead of " + join(before.subnets());
            history.addAndLog(What.RESIZED, name, text, details);
        }
    }

    private void gone(Peer peer, @Nullable Departure departure, PeerView view, long now) {
        String name = peer.name().text();
        What what;
        String reason;
        if (departure == null) {
            what = What.WITHDRAWN;
            reason = view.rejections().stream()
                    .filter(rejection -> rejection.member().equals(name))
                    .findFirst()
                    .map(rejection -> "lost its routes: " + rejection.text())
                    .orElse("lost its routes: it claims no subnet");
        } else {
            events.departed(peer.name(), departure.cause(), now);
            what = switch (departure.cause()) {
                case LEFT, DELETED -> What.LEFT;
                case NO_ANSWER, REPLACED -> What.DIED;
                case EXPIRED -> What.EXPIRED;
                case EXPELLED, REMOVED, FORGOTTEN -> What.EXPELLED;
            };
            reason = switch (departure.cause()) {
                case LEFT -> "left the mesh";
                case DELETED -> "left the mesh: its agent is silent, and its Node was deleted";
                case NO_ANSWER -> "died: its agent and its host are silent";
                case EXPIRED -> "was removed: its agent was silent for the hold time, although its host answers";
                case EXPELLED -> "was expelled: a mesh key was deleted, and it does not answer under a remaining one";
                case REMOVED, FORGOTTEN -> "was removed by a command, or left behind by a rotation";
                case REPLACED -> "died: its agent is silent and another node has its address";
            };
        }
        history.addAndLog(what, name, "peer " + name + " " + reason + "; it was " + describe(peer), details(peer));
    }

    private void newMtu(Change.SetMtu change) {
        int underlay = change.mtu() + LinkPlan.OVERHEAD;
        history.addAndLog(
                What.MTU,
                "",
                change + ": the underlay's MTU is " + underlay,
                Map.of("underlay_mtu", Integer.toString(underlay)));
    }

    private void repairs(List<Change> repairs, long now) {
        repairs.stream().limit(MAX_ENTRIES).forEach(change -> repair(change, now));
        if (repairs.size() > MAX_ENTRIES) {
            int more = repairs.size() - MAX_ENTRIES;
            history.addAndLog(
                    What.REPAIRED, "", "and " + more + " more repairs", Map.of("more", Integer.toString(more)));
        }
    }

    private void repair(Change change, long now) {
        Optional<ChangeAttribution.Program> program = attribution.of(destination(change), now);
        Map<String, String> details = new LinkedHashMap<>();
        details.put("repair", change.toString());
        details.put("kind", kind(change));
        program.ifPresent(found -> {
            details.put("pid", Long.toString(found.port()));
            details.put("command", found.command());
        });
        String peer = peers.stream()
                .filter(one -> change.gateway().filter(one.nodeIp()::equals).isPresent())
                .findFirst()
                .map(one -> one.name().text())
                .orElse("");
        String text = change + ": it was " + kind(change) + "; cause: "
                + program.map(Object::toString).orElse("unknown, the kernel named no program");
        history.addAndLog(What.REPAIRED, peer, text, details);
    }

    /**
     * Returns the state of the route or other kernel setting that {@code change} has repaired after another program
     * altered it: "missing", "extra" or "changed".
     */
    static String kind(Change change) {
        return switch (change.operation()) {
            case "add" -> "missing";
            case "delete" -> "extra";
            default -> change instanceof Change.SetUnreachable ? "missing" : "changed";
        };
    }

    private static @Nullable Prefix destination(Change change) {
        return change instanceof Change.SetUnreachable set
                ? set.dst()
                : change.changedRoute().map(Route::dst).orElse(null);
    }

    private void conflicts(Set<Prefix> now) {
        List<Prefix> added = difference(now, conflicts);
        added.stream()
                .limit(MAX_ENTRIES)
                .forEach(dst -> conflict(
                        What.BLOCKED, dst, "no route to " + dst + ": another program has a route to this destination"));
        more(What.BLOCKED, added.size(), " more routes conflict with those of other programs");
        List<Prefix> resolved = difference(conflicts, now);
        resolved.stream()
                .limit(MAX_ENTRIES)
                .forEach(dst -> conflict(What.UNBLOCKED, dst, "the other program's route to " + dst + " is gone"));
        more(What.UNBLOCKED, resolved.size(), " more conflicts are resolved");
        conflicts = now;
    }

    private static List<Prefix> difference(Set<Prefix> these, Set<Prefix> others) {
        return these.stream().filter(dst -> !others.contains(dst)).sorted().toList();
    }

    private void conflict(What what, Prefix dst, String text) {
        String peer = peers.stream()
                .filter(one -> one.destinations().contains(dst))
                .findFirst()
                .map(one -> one.name().text())
                .orElse("");
        history.add(what, peer, text, Map.of("subnet", dst.toString()));
    }

    private void more(What what, int count, String text) {
        if (count > MAX_ENTRIES) {
            int more = count - MAX_ENTRIES;
            history.add(what, "", "and " + more + text, Map.of("more", Integer.toString(more)));
        }
    }

    private static Map<String, String> details(Peer peer) {
        Map<String, String> details = new LinkedHashMap<>();
        details.put("node_ip", peer.hostAddress().shown().toString());
        details.put("subnets", join(peer.subnets()));
        return details;
    }

    private static String describe(Peer peer) {
        return peer.hostAddress() + " with " + join(peer.subnets());
    }

    private static String join(List<Prefix> subnets) {
        return subnets.stream().map(Prefix::toString).collect(Collectors.joining(","));
    }
}
