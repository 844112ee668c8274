package io.onlink.feature.rotation.protocol;

import io.onlink.base.error.Suggestions;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.status.JobLines;
import io.onlink.core.status.Problem;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This class implements {@code onlink forget}: it finds the hosts that have stopped answering without leaving the mesh,
 * and makes all members stop waiting for those hosts to return.
 */
final class Forget {
    private final Coordinator.Parts parts;
    private final Transcript out;

    Forget(Coordinator.Parts parts, Transcript out) {
        this.parts = parts;
        this.out = out;
    }

    /**
     * Finds the hosts that have stopped answering without leaving the mesh, and proposes them to the user for
     * {@code onlink forget}. The other members are asked for such hosts too, because some may have vanished before this
     * host joined. With {@code names}, it proposes only those hosts.
     */
    void list(List<NodeName> names) {
        List<HostEntry> asked =
                members().filter(host -> Hosts.obstacle(host).isEmpty()).toList();
        Signed question = parts.orders()
                .sign(Order.newBuilder()
                        .setRecipients(OrderCodec.hash(
                                asked.stream().map(HostEntry::name).toList())));
        parts.orders().send(asked, host -> question, Orders.SHORT_PATIENCE, receipts -> propose(names, receipts));
    }

    /** Returns this host and the other members of the mesh, except for the members that have stopped answering. */
    private Stream<HostEntry> members() {
        return Stream.concat(
                Stream.of(parts.self().host()), parts.hosts().all().stream().filter(host -> !host.isGone()));
    }

    private void propose(List<NodeName> names, Map<NodeName, Receipt> receipts) {
        NavigableMap<NodeName, String> gone = new TreeMap<>();
        receipts.forEach((witness, receipt) ->
                OrderCodec.names(receipt.getOthers()).forEach(name -> gone.put(name, witness + " remembers it")));
        parts.hosts()
                .register
                .gone()
                .forEach(node -> gone.put(
                        node.name(),
                        "it was "
                                + node.address().map(address -> "at " + address).orElse(HostAddress.BEHIND_NAT)));
        Stream.concat(members(), parts.hosts().refused().stream()).forEach(host -> gone.remove(host.name()));
        List<NodeName> silent = silent().toList();
        if (!names.isEmpty()) {
            silent.forEach(name -> gone.put(name, "its agent is silent"));
            if (!checkNames(names, gone.keySet())) {
                return;
            }
            gone.keySet().retainAll(names);
        }
        if (!gone.isEmpty()) {
            out.say("These hosts are gone:\n" + Planning.list(gone));
        } else if (names.isEmpty()) {
            out.say("No host is gone.");
        }
        if (names.isEmpty() && !silent.isEmpty()) {
            out.say("Hosts with a silent agent count only if you name them: "
                    + JobLines.advise(silent.stream()
                            .map(NodeName::text)
                            .collect(Collectors.joining(" ", "onlink forget ", ""))));
        }
        if (gone.isEmpty()) {
            out.end();
            return;
        }
        List<NodeName> routed = silent.stream().filter(gone::containsKey).toList();
        if (!routed.isEmpty()) {
            out.say("The routes and the alert of " + Problem.some(routed) + " last while the tunnel there answers,"
                    + " also after this command. To end them, run 'onlink reset' there, or switch the host off.");
        }
        out.propose(new Forgetting(
                parts.hosts().forgettings.nextNumber(),
                gone.keySet().stream().limit(HostRegister.MAX_HOSTS).toList(),
                KnownNode.NONE));
    }

    /** Returns the members that still have their routes, although gossip does not hear their agents. */
    private Stream<NodeName> silent() {
        return members().filter(host -> host.state() == HostEntry.State.SILENT).map(HostEntry::name);
    }

    /** Ends the job with an error, and returns false, if a name is unknown or belongs to a host whose agent runs. */
    private boolean checkNames(List<NodeName> names, Set<NodeName> gone) {
        List<NodeName> heard = Stream.concat(members(), parts.hosts().refused().stream())
                .map(HostEntry::name)
                .toList();
        for (NodeName name : new TreeSet<>(names)) {
            if (gone.contains(name)) {
                continue;
            } else if (heard.contains(name)) {
                out.fail("nothing was forgotten, because the mesh still hears the agent of " + name + ". To take that"
                        + " host out, run 'onlink reset' there. If it has just ended, try again in ten seconds");
                return false;
            } else if (parts.hosts().findFormer(name).isEmpty()) {
                String similar = Suggestions.suggest(
                        name.text(), gone.stream().map(NodeName::text).toList());
                out.fail("nothing was forgotten, because no member knows a host '" + name + "'"
                        + (similar.isEmpty()
                                ? "; " + JobLines.advise("onlink forget") + " lists the hosts that are gone"
                                : similar));
                return false;
            }
            out.say("The mesh does not expect " + name + " back, so there is nothing to forget.");
        }
        return true;
    }

    void carryOut(Forgetting run) {
        List<HostEntry> all = members()
                .filter(host ->
                        host.state() != HostEntry.State.SILENT || !run.names().contains(host.name()))
                .toList();
        Signed order = order(parts, List.of(run));
        List<HostEntry> reachable =
                all.stream().filter(host -> Hosts.obstacle(host).isEmpty()).toList();
        parts.orders().announce(reachable, order, receipts -> report(run, all, receipts));
    }

    static Signed order(Coordinator.Parts parts, List<Forgetting> runs) {
        return parts.orders()
                .sign(Order.newBuilder().setStep(Order.Step.FORGET).setForgettings(OrderCodec.lines(runs)));
    }

    private void report(Forgetting run, List<HostEntry> all, Map<NodeName, Receipt> receipts) {
        NavigableMap<NodeName, String> missed = new TreeMap<>();
        for (HostEntry host : all) {
            Optional<String> obstacle = Hosts.obstacle(host);
            Optional<String> reason = obstacle.isPresent() ? obstacle : Planning.refusal(receipts, host);
            reason.ifPresent(text -> missed.put(host.name(), text));
        }
        if (missed.containsKey(parts.self().name())) {
            out.fail("nothing was forgotten; this host refuses, because "
                    + missed.get(parts.self().name()));
            return;
        }
        int count = run.names().size();
        out.say("Forgot " + count + (count == 1 ? " host" : " hosts") + " on " + (all.size() - missed.size()) + " of "
                + all.size() + " hosts. A forgotten host can return until the mesh key is changed."
                + "\nAn alert for a host without routes ends within about a minute.");
        if (!missed.isEmpty()) {
            out.say("These members are told when they return:\n" + Planning.list(missed));
        }
        out.end();
    }
}
