package io.onlink.feature.rotation.protocol;

import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.Suggestions;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.status.JobLines;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The coordinator carries out {@code onlink key list}, {@code key rotate}, {@code remove} and {@code forget} in the
 * agent of the host where the user runs them. It sends signed requests, called orders, to the other hosts.
 */
public final class Coordinator {
    private static final String STEPS =
            "Run 'onlink set accept-keys=true', and the line that it prints; not where Kubernetes or another tool"
                    + " writes the key file. Or change the key by hand:\n"
                    + "  1. Add the output of 'onlink keygen' as the last line of the key file on every host.\n"
                    + "  2. Move it to the first line on every host.\n"
                    + "  3. Delete the other lines on every host.";

    private final Parts parts;
    private final RandomGenerator random;
    private final News news;

    /**
     * The code for {@code onlink key}, {@code onlink remove} and {@code onlink forget} shares these objects.
     *
     * @param own carries out signed requests, such as to remove a host, on this host
     * @param orders sends such requests and collects the replies
     * @param seconds gives the Unix time, only for display
     */
    public record Parts(Self self, KeyStore store, Hosts hosts, Recipient own, Orders orders, LongSupplier seconds) {}

    /**
     * After a host's removal, the mesh key is kept (KEEP), rotated (ROTATE), or rotated even if some hosts cannot take
     * part (FORCE).
     */
    public enum Then {
        KEEP,
        ROTATE,
        FORCE
    }

    /** Creates the coordinator. Outside of tests, {@code random} must be secure, because it generates mesh keys. */
    public Coordinator(Parts parts, RandomGenerator random) {
        this.parts = parts;
        this.random = random;
        this.news = new News(parts, random);
    }

    public Parts parts() {
        return parts;
    }

    public void list(boolean json, Transcript out) {
        List<HostEntry> all = new ArrayList<>(List.of(parts.self.host()));
        all.addAll(parts.hosts.all());
        all.addAll(parts.hosts.refused());
        parts.hosts.removed().stream()
                .filter(host -> parts.hosts.find(host.name()).isEmpty())
                .forEach(all::add);
        Signed order = parts.orders.sign(Order.newBuilder());
        parts.orders.send(reachable(all), host -> order, Orders.SHORT_PATIENCE, receipts -> {
            long now = parts.seconds.getAsLong();
            out.say(json ? KeyTable.json(all, receipts, now) : KeyTable.text(all, receipts, now));
            out.end();
        });
    }

    private static List<HostEntry> reachable(List<HostEntry> hosts) {
        return hosts.stream().filter(host -> Hosts.obstacle(host).isEmpty()).toList();
    }

    /**
     * Plans a rotation of the mesh key. Writes to {@code out} either a plan for {@link #rotate}, or the reason why the
     * key cannot be rotated.
     */
    public void plan(boolean force, Transcript out) {
        if (!parts.store.keyring().secret()) {
            out.fail("this mesh has no key, because 'insecure' is set");
        } else if (!parts.self.acceptsKeys()) {
            out.fail("the key was not changed, because this host takes no key from the mesh.\n" + STEPS);
        } else {
            new Planning(parts, new RotationPlan.Options(force, false), out).start(parts.hosts.all());
        }
    }

    /**
     * Sends a new mesh key to the hosts that {@link #plan} or {@link #remove} has selected and stored in
     * {@code planned}, makes them use it, and reports to {@code out}. {@code approval} is a signature by the mesh's
     * authority (a key that must approve such changes), or "-" if there is no signature.
     */
    public void rotate(Transcript planned, String approval, Transcript out) {
        planned.takePlan()
                .ifPresentOrElse(
                        plan -> new Rotation(parts, plan, approval, MeshKey.parse(MeshKey.newText(random)), out)
                                .start(),
                        () -> out.fail("the agent no longer has the plan; run the command again"));
    }

    /**
     * Writes to {@code out} the hosts that have stopped answering without leaving the mesh. {@link #forget} later reads
     * that list from {@code out}.
     */
    public void listGone(Transcript out) {
        listNamed(List.of(), out);
    }

    /** Does the same for only these hosts, which may still have routes. It fails if one is unknown or alive. */
    public void listNamed(List<NodeName> names, Transcript out) {
        new Forget(parts, out).list(names);
    }

    /**
     * Makes all members stop waiting for the unreachable hosts that {@link #listGone} has written to {@code listed},
     * and reports to {@code out}. {@code approval} is a signature by the mesh's authority (a key that must approve such
     * changes), or "-" if there is no signature.
     */
    public void forget(Transcript listed, String approval, Transcript out) {
        listed.forgetting()
                .ifPresentOrElse(
                        run -> new Forget(parts, out).carryOut(new Forgetting(run.number(), run.names(), approval)),
                        () -> out.fail("the agent no longer has the list; run the command again"));
    }

    /**
     * Writes to {@code out} the text that the mesh's authority (a key that must approve host removals) has to sign for
     * the removal of the named host.
     */
    public void describe(NodeName name, Transcript out) {
        target(name, out).ifPresent(host -> out.propose(Removal.statement(host.node())));
    }

    private Optional<HostEntry> target(NodeName name, Transcript out) {
        if (name.equals(parts.self.name())) {
            out.fail(name + " is this host; run the command on another one. To leave with the key: onlink reset");
            return Optional.empty();
        }
        Optional<HostEntry> found = findAnywhere(name);
        if (found.isEmpty()) {
            String similar = Suggestions.suggest(
                    name.text(),
                    parts.hosts.all().stream().map(host -> host.name().text()).toList());
            out.fail("this host knows no host '" + name + "'"
                    + (similar.isEmpty() ? "; 'onlink key list' shows all" : similar)
                    + "\nIf that host has gone with the mesh key, run " + JobLines.advise("onlink key rotate") + ".");
        }
        return found;
    }

    /**
     * Looks for the named host among the members, the live hosts that this agent has not accepted as peers, the former
     * members, and the hosts that were removed by command, in that order.
     */
    private Optional<HostEntry> findAnywhere(NodeName name) {
        Optional<HostEntry> member = parts.hosts.find(name);
        if (member.isPresent()) {
            return member;
        }
        for (HostEntry refused : parts.hosts.refused()) {
            if (refused.name().equals(name)) {
                return Optional.of(refused);
            }
        }
        Optional<HostEntry> former = parts.hosts.findFormer(name);
        if (former.isPresent()) {
            return former;
        }
        return parts.hosts.exclusions.removals().stream()
                .filter(removal -> removal.node().name().equals(name))
                .reduce((older, newer) -> newer)
                .map(removal -> new HostEntry(removal.node(), HostEntry.State.SILENT, 0));
    }

    /**
     * Makes all members remove the named host from the mesh. If {@code then} asks for a new mesh key, also determines
     * which hosts are to get that key and stores the result in {@code out}. The key changes only when the caller then
     * passes {@code out} to {@link #rotate}.
     */
    public void remove(NodeName name, String approval, Then then, Transcript out) {
        Optional<HostEntry> found = target(name, out);
        if (found.isEmpty()) {
            return;
        }
        HostEntry target = found.get();
        // The members are listed before the removal, because a host that joins later may be the removed host under
        // another name, and must not get a new mesh key.
        List<HostEntry> others = parts.hosts.all().stream()
                .filter(host -> !host.name().equals(name))
                .toList();
        List<HostEntry> peers = Stream.concat(Stream.of(parts.self.host()), reachable(others).stream())
                .toList();
        Signed order = removals(parts, List.of(new Removal(target.node(), approval)));
        parts.orders.announce(peers, order, receipts -> {
            Optional<String> refusal = Planning.refusal(receipts, parts.self.host());
            if (refusal.isPresent()) {
                out.fail("nothing was removed; this host refuses, because " + refusal.get());
                return;
            }
            parts.orders.send(reachable(List.of(target)), host -> order, Orders.SHORT_PATIENCE, any -> {});
            report(name, others, receipts, out);
            parts.own.passenger.afterRemoval(out);
            if (then == Then.KEEP) {
                out.say(name + " still has the mesh key. " + JobLines.advise("onlink key rotate") + " changes it.");
                out.end();
            } else if (!parts.store.keyring().secret()) {
                out.say(name + " can join under another name, because this mesh has no key.");
                out.end();
            } else if (!parts.self.acceptsKeys()) {
                out.fail(name + " still has the mesh key, and can join under another name.\n" + STEPS);
            } else {
                new Planning(parts, new RotationPlan.Options(then == Then.FORCE, true), out).start(others);
            }
        });
    }

    /**
     * Tells all members to remove a host whose grant (its signed permission to join) was revoked with the key that
     * signs grants. Afterwards, {@link #remove} accepts that host's name, even if this agent has never seen the host.
     */
    public void revoke(Removal removal, Transcript out) {
        if (removal.covers(parts.self.host().node())) {
            var unused = target(parts.self.name(), out);
            return;
        }
        Signed order = removals(parts, List.of(removal));
        parts.orders.announce(
                Stream.concat(Stream.of(parts.self.host()), reachable(parts.hosts.all()).stream())
                        .toList(),
                order,
                receipts -> Planning.refusal(receipts, parts.self.host())
                        .ifPresentOrElse(
                                why -> out.fail("nothing was removed; this host refuses, because " + why), out::end));
    }

    private static void report(NodeName name, List<HostEntry> others, Map<NodeName, Receipt> receipts, Transcript out) {
        NavigableMap<NodeName, String> missed = new TreeMap<>();
        for (HostEntry host : others) {
            Optional<String> obstacle = Hosts.obstacle(host);
            Optional<String> reason = obstacle.isPresent() ? obstacle : Planning.refusal(receipts, host);
            reason.ifPresent(text -> missed.put(host.name(), text));
        }
        out.say("Removed " + name + " on " + (others.size() + 1 - missed.size()) + " of " + (others.size() + 1)
                + " hosts.");
        if (!missed.isEmpty()) {
            out.say("These may keep their routes to it. A host is told when it returns:\n" + Planning.list(missed));
        }
    }

    static Signed removals(Parts parts, List<Removal> removals) {
        return parts.orders.sign(Order.newBuilder().setStep(Order.Step.REMOVE).setRemovals(OrderCodec.lines(removals)));
    }

    /**
     * Tells other hosts about {@code onlink remove} and {@code onlink forget} commands that they may have missed.
     * Call this method after each route reconciliation.
     *
     * @param alive the advertisements of all hosts that are alive according to gossip
     */
    public void spread(List<Advertisement> alive) {
        parts.hosts.hear(alive);
        Set<NodeName> arrived = Set.copyOf(parts.hosts.register.takeArrived());
        news.spread(arrived);
        parts.own.passenger.spread(parts, alive, arrived);
    }
}
