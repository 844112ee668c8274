package io.onlink.feature.path.probe;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.PathStatus;
import io.onlink.linux.model.Device;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * All measurements of one address family. They share one UDP port:
 *
 * <ul>
 *   <li>{@link Prober} probes the carrier that each peer uses.
 *   <li>{@link Trials} probes the other carriers of a peer.
 *   <li>{@link HostQuestions} asks the hosts of silent agents for a sign of life.
 *   <li>{@link Pings} waits for the probes that a person has asked for.
 * </ul>
 *
 * <p>Not thread-safe; times are nanoseconds of a monotonic clock.
 */
public final class Probes {
    /** UDP port on the tunnel's address. Gossip has its own, because it may listen on all addresses. */
    public static final int PORT = 5116;

    private final Prefix subnet;
    private final boolean hasUdp;
    private final ProbeIo io;
    private final Prober prober;
    private final HostQuestions hostQuestions = new HostQuestions(PORT);
    private final Pings pings = new Pings();
    private final Trials trials;
    private final FallbackWindows windows = new FallbackWindows();

    /** Tunnel packets to each node IP since {@link #takeSent}. */
    private final Map<Ipv4, Integer> sent = new HashMap<>();

    /** The peers from which an answer has come by any carrier. */
    private final Set<NodeName> answered = new HashSet<>();

    private List<Target> targets = List.of();
    private int tunnelMtu;
    private Map<NodeName, Integer> routeMtus = Map.of();
    private long revision;
    private String trouble = "";

    /**
     * What has changed up to a {@link #tick}.
     *
     * @param verdicts the paths with a new verdict
     * @param failed the peers whose paths have just failed
     * @param missingReplies the peers whose probes arrive here, and who do not get the replies
     * @param needsPass whether a carrier or an MTU may have to change
     */
    public record News(
            List<PathStatus> verdicts, List<NodeName> failed, List<NodeName> missingReplies, boolean needsPass) {}

    /** For a node with these features, whose tunnel has its address from this subnet. */
    public Probes(Prefix subnet, Set<Feature> features, ProbeIo io, RandomGenerator random, long now) {
        this.subnet = subnet;
        this.hasUdp = subnet.family() == Family.IPV4 && features.contains(Feature.UDP);
        this.io = io;
        this.prober = new Prober(random, now);
        this.trials = new Trials(random, hostQuestions::isAsking, now);
        prober.avoidFragments(features.contains(Feature.AVOIDS_FRAGMENTS));
    }

    /** The state of the carriers in use. */
    public Prober prober() {
        return prober;
    }

    /** Replaces the peers and the tunnel's MTU in bytes. The MTU is 0 while there is no tunnel; the last one then counts. */
    public void peers(List<Target> peers, int mtu, long now) {
        int newMtu = mtu == 0 ? tunnelMtu : mtu;
        if (newMtu == 0 || (newMtu == tunnelMtu && peers.equals(targets))) {
            return;
        }
        targets = List.copyOf(peers);
        tunnelMtu = newMtu;
        prober.peers(targets, tunnelMtu, now);
        answered.removeIf(peer -> !prober.knows(peer));
        trials.peers(targets, now).forEach(peer -> speedUpTrials(peer, now));
        windows.retain(peer -> prober.isBlocked(peer, now));
        routeMtus = prober.routeMtus();
    }

    /** Sets what this host does with the packets of workloads. */
    public void forwarding(Forwarding now) {
        trials.forwarding(now);
    }

    /** Sets why no packet can be sent; empty if the socket works. Without a socket, all paths are unknown. */
    public void trouble(String reason) {
        trouble = reason;
        if (!reason.isEmpty()) {
            // The verdicts up to a failure are not reported.
            prober.changes();
        }
    }

    public String trouble() {
        return trouble;
    }

    /** Takes an authenticated probe or reply. */
    public void probeReceived(Ip from, Packet packet, long now) {
        hostQuestions.answered(from);
        pings.received(from, packet, now);
        noteAnswer(from, packet.reply());
        prober.received(from, packet, now).ifPresent(reply -> send(from, PORT, reply));
    }

    /** Takes an authenticated trial or reply. */
    public void trialReceived(Ip from, Packet packet, long now) {
        noteAnswer(from, packet.reply());
        trials.received(from, packet, now).ifPresent(this::send);
    }

    /** The kernel at that address reports that nothing listens at the port. */
    public void refused(Ip to, int port, long now) {
        hostQuestions.answered(to);
        pings.refused(to);
        noteAnswer(to, true);
        trials.refused(to, now);
        if (port == PORT) {
            prober.portClosed(to, now);
        }
    }

    private void noteAnswer(Ip from, boolean isAnswer) {
        if (isAnswer) {
            prober.name(from).ifPresent(answered::add);
        }
    }

    /** Whether the peer's host has answered a probe or a trial since it has routes. */
    public boolean hasAnswered(NodeName peer) {
        return answered.contains(peer);
    }

    /** Sends one small probe now, by the carrier in use. Without a route it sends none, because that probe would follow the default route. */
    public CompletableFuture<Pings.Result> ping(NodeName peer, long now) {
        Ip to = prober.address(peer).orElse(null);
        if (to == null || !trouble.isEmpty()) {
            return CompletableFuture.completedFuture(new Pings.Result(Pings.Kind.NOT_SENT, 0));
        }
        Packet probe = prober.hostQuestion(to, now);
        send(to, PORT, probe);
        return pings.sent(to, probe, now);
    }

    /** Asks a host for an answer through the tunnel, at its {@link #addresses}. Empty if it has none. */
    public Optional<CompletableFuture<Boolean>> ask(Advertisement advert, List<Prefix> ofAbsent, long now) {
        List<Ip> addresses = addresses(advert, ofAbsent);
        return addresses.isEmpty() ? Optional.empty() : Optional.of(hostQuestions.ask(addresses, now));
    }

    /**
     * Where a host's tunnel may answer; empty if this family has no route to the host.
     *
     * @param ofAbsent the host's tunnel addresses if it is absent, and else none
     */
    public List<Ip> addresses(Advertisement advert, List<Prefix> ofAbsent) {
        return ofAbsent.isEmpty()
                ? prober.address(advert.nodeIp(), advert.subnets()).stream().toList()
                : subnet.family().among(ofAbsent).stream().map(Prefix::base).toList();
    }

    /**
     * Sends the packets that are due. Pass on all received packets first, so that their probes do not count as lost.
     *
     * @param minInterval the least time between two probes; 0 unless this host is overloaded
     */
    public News tick(long minInterval, long now) {
        pings.expire(now);
        if (!trouble.isEmpty()) {
            return new News(List.of(), List.of(), List.of(), false);
        }
        prober.minInterval(minInterval);
        prober.tick(now).forEach(probe -> send(probe.to(), PORT, prober.packet(probe)));
        hostQuestions
                .due(now)
                .forEach(question -> send(question.to(), question.port(), prober.hostQuestion(question.to(), now)));
        trials.due(now).forEach(this::send);

        List<NodeName> failed = new ArrayList<>();
        for (NodeName peer : prober.failureChanges()) {
            updateWindow(peer, now);
            if (prober.inUse(peer) == Trial.FAILS) {
                failed.add(peer);
                speedUpTrials(peer, now);
            }
        }
        List<PathStatus> verdicts = prober.changes();
        for (PathStatus path : verdicts) {
            updateWindow(path.peer(), now);
            if (path.down()) {
                trials.hurry(path.peer(), now);
            }
        }
        trials.invitations().forEach(peer -> windows.invited(peer, now));
        boolean needsPass = takeMtus();
        needsPass |= trials.changed();
        needsPass |= windows.advance(now);
        return new News(verdicts, failed, prober.missingReplies(), needsPass);
    }

    /** The time until the next {@link #tick} is due. */
    public long idle(long now) {
        long probing = trouble.isEmpty()
                ? Math.min(prober.next() - now, Math.min(hostQuestions.idle(now), trials.idle(now)))
                : Long.MAX_VALUE;
        return Math.min(probing, pings.idle(now));
    }

    /** The peer reports by gossip that its probes get no replies. */
    public void failsThere(NodeName peer, long now) {
        prober.failsThere(peer, now);
        updateWindow(peer, now);
    }

    private void updateWindow(NodeName peer, long now) {
        windows.blocked(peer, hasUdp && prober.isBlocked(peer, now), now);
    }

    private void speedUpTrials(NodeName peer, long now) {
        prober.pace(peer).ifPresent(pace -> trials.speedUp(peer, pace, now));
    }

    /**
     * Takes over new measurements, and returns whether they need a pass. Most only confirm the tunnel's MTU. Of these,
     * the first and the last get a pass, in which the host check learns that packets arrive.
     */
    private boolean takeMtus() {
        if (prober.revision() == revision) {
            return false;
        }
        revision = prober.revision();
        Map<NodeName, Integer> before = routeMtus;
        routeMtus = prober.routeMtus();
        return before.isEmpty()
                || routeMtus.size() == targets.size()
                || routeMtus.entrySet().stream()
                        .anyMatch(measured -> !measured.getValue()
                                .equals(before.getOrDefault(
                                        measured.getKey(), prober.installedMtu(measured.getKey()))));
    }

    private void send(Ip to, int port, Packet packet) {
        if (!prober.isDirect(to)) {
            count(to);
        }
        boolean large = !packet.reply() && packet.size() > Family.IPV6.minMtu();
        io.sendProbe(to, port, packet, large && prober.marksProbes(to) ? Hop.PROBE_ECN : 0);
    }

    private void send(Trials.Send trial) {
        if (trial.link().isEmpty() || trial.link().startsWith(Device.PREFIX)) {
            count(trial.to());
        }
        io.sendTrial(trial.link(), trial.from(subnet), trial.to(), trial.packet());
    }

    private void count(Ip to) {
        prober.nodeIp(to).ifPresent(nodeIp -> sent.merge(nodeIp, 1, Integer::sum));
    }

    /** Adds the numbers of tunnel packets that were sent to each node IP since the last call. */
    public void takeSent(Map<Ipv4, Integer> sums) {
        sent.forEach((nodeIp, packets) -> sums.merge(nodeIp, packets, Integer::sum));
        sent.clear();
    }

    public Trial inUse(NodeName peer) {
        return trouble.isEmpty() ? prober.inUse(peer) : Trial.UNKNOWN;
    }

    public Trial trial(NodeName peer, int carrier) {
        return trials.result(peer, carrier);
    }

    /** A copy of the results. It leaves out the peers whose row is {@link PathRow#UNKNOWN}. */
    public Map<NodeName, PathRow> rows() {
        Map<NodeName, PathRow> rows = new HashMap<>();
        for (Target target : targets) {
            NodeName peer = target.name();
            Integer mtu = routeMtus.get(peer);
            PathRow row = new PathRow(
                    target.link(),
                    mtu == null ? OptionalInt.empty() : OptionalInt.of(mtu),
                    inUse(peer),
                    trials.results(target),
                    windows.isOpen(peer));
            if (!row.equals(PathRow.UNKNOWN)) {
                rows.put(peer, row);
            }
        }
        return rows;
    }

    /** Every path. */
    public List<PathStatus> paths(Optional<Set<NodeName>> only, long now) {
        List<PathStatus> paths = only.map(peers -> prober.paths(peers, now)).orElseGet(() -> prober.paths(now));
        return trouble.isEmpty()
                ? paths
                : paths.stream().map(path -> path.unknown(trouble)).toList();
    }

    /** The paths that are known not to be ok. */
    public List<PathStatus> troubled(long now) {
        return trouble.isEmpty() ? prober.troubled(now) : List.of();
    }
}
