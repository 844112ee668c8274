package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.FormerHost;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.status.JobLines;
import io.onlink.core.status.Problem;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Asks all hosts before a rotation, and decides who gets the new key. It changes nothing. */
final class Planning {
    static final String NO_SETTING = "it does not have the setting 'accept-keys: true'";
    static final String NO_ANSWER = "it does not answer";

    /** A host that reports a huge number must not use up all numbers. */
    private static final long MAX_STEP = 1L << 20;

    /** Hosts that were lost within this time are listed, because they may be alive beyond a split. */
    private static final Duration RECENT = Duration.ofDays(1);

    private static final int MAX_RECENT = 20;

    private final Coordinator.Parts parts;
    private final RotationPlan.Options options;
    private final Transcript out;

    /** Hosts that stop the rotation unless it is forced, and those that do not. */
    private final NavigableMap<NodeName, String> obstacles = new TreeMap<>();

    private final NavigableMap<NodeName, String> excluded = new TreeMap<>();

    Planning(Coordinator.Parts parts, RotationPlan.Options options, Transcript out) {
        this.parts = parts;
        this.options = options;
        this.out = out;
    }

    /** {@code known} are the other hosts when the command began. */
    void start(List<HostEntry> known) {
        List<HostEntry> asked = new ArrayList<>(List.of(parts.self().host()));
        for (HostEntry host : known) {
            Hosts.obstacle(host).ifPresentOrElse(reason -> obstacles.put(host.name(), reason), () -> asked.add(host));
        }
        parts.hosts()
                .refused()
                .forEach(host -> excluded.put(host.name(), Hosts.obstacle(host).orElseThrow()));
        asked.forEach(host -> excluded.remove(host.name()));
        Order.Builder question = Order.newBuilder();
        // The lists can be long, and a refusal does not need them.
        if (obstacles.isEmpty() || options.force()) {
            question.setRecipients(
                            OrderCodec.hash(asked.stream().map(HostEntry::name).toList()))
                    .setLeftBehind(OrderCodec.lines(leftBehind().keySet()));
        }
        Signed order = parts.orders().sign(question);
        parts.orders().demand(asked, host -> order, receipts -> decide(asked, receipts));
    }

    private NavigableMap<NodeName, String> leftBehind() {
        NavigableMap<NodeName, String> all = new TreeMap<>(excluded);
        all.putAll(obstacles);
        return all;
    }

    private void decide(List<HostEntry> asked, Map<NodeName, Receipt> receipts) {
        List<HostEntry> recipients = new ArrayList<>();
        for (HostEntry host : asked) {
            Optional<String> reason = refusal(receipts, host)
                    .or(() -> Optional.ofNullable(receipts.get(host.name()))
                            .filter(receipt -> !receipt.getAcceptsKeys())
                            .map(any -> NO_SETTING));
            reason.ifPresentOrElse(text -> obstacles.put(host.name(), text), () -> recipients.add(host));
        }
        // Other members may still have their routes.
        Set<NodeName> lost = parts.hosts().lostWithKey().stream()
                .map(host -> host.node().name())
                .collect(Collectors.toSet());
        strangers(receipts, recipients, leftBehind().keySet()).forEach((name, reason) -> {
            if (lost.contains(name)) {
                excluded.put(name, "it was lost, and the mesh does not wait for it");
            } else {
                (options.removal() ? excluded : obstacles).put(name, reason);
            }
        });
        if (!obstacles.isEmpty()
                && (!options.force() || obstacles.containsKey(parts.self().name()))) {
            refuse();
            return;
        }
        long own = parts.own().promised().map(Ballot::number).orElse(0L);
        long highest =
                receipts.values().stream().mapToLong(Receipt::getNumber).max().orElse(0);
        Ballot ballot = new Ballot(
                Math.min(Math.max(own, highest), own + MAX_STEP) + 1,
                parts.self().keys().key(),
                parts.store().keyring().fingerprints().get(0));
        if (options.removal()) {
            out.say("These hosts will get the new key:");
            out.say(KeyTable.text(recipients, receipts, parts.seconds().getAsLong()));
            out.say("A thief may have joined under a second name. Remove every host that you do not know.");
            out.say(
                    "If an SSH key can run 'onlink invite' and the thief may have it, revoke that key first: it gets the new mesh key too.");
        }
        listThoseWithoutKey();
        out.propose(new RotationPlan(ballot, recipients, leftBehind(), options));
    }

    private void refuse() {
        // With --force, a healthy host that is only slow or new would be expelled.
        List<NodeName> late = obstacles.keySet().stream()
                .filter(name -> parts.hosts().isHeard(name) && !NO_SETTING.equals(obstacles.get(name)))
                .toList();
        String text = "the key was not changed, because these hosts cannot get a new one:\n" + list(obstacles)
                + (late.isEmpty()
                        ? "Start or set up those hosts, and try again. --force leaves them behind."
                        : "Gossip still hears " + Problem.some(late) + ", so try again.");
        List<NodeName> gone = obstacles.keySet().stream()
                .filter(name -> !name.equals(parts.self().name()))
                .filter(name -> parts.hosts().find(name).map(HostEntry::isGone).orElse(true))
                .toList();
        String forget = " If hosts are gone for good, run " + JobLines.advise(Problem.forget(gone)) + ".";
        if (!gone.isEmpty()) {
            out.failForGoneHosts(text + forget);
        } else {
            out.fail(text);
        }
    }

    private void listThoseWithoutKey() {
        long now = parts.seconds().getAsLong();
        List<FormerHost> recent = parts.hosts().lostWithKey().stream()
                .filter(host -> now - host.lostAt() < RECENT.toSeconds())
                .toList();
        Map<NodeName, String> others = leftBehind();
        recent.forEach(host -> others.remove(host.node().name()));
        if (!others.isEmpty()) {
            out.say("These hosts are left behind:\n" + list(others));
        }
        if (recent.isEmpty()) {
            return;
        }
        int earlier = Math.max(0, recent.size() - MAX_RECENT);
        out.say("These hosts were lost recently, and do not get the new key:");
        recent.stream()
                .skip(earlier)
                .forEach(host -> out.say("  " + host.node().name() + ": "
                        + KeyTable.text(Duration.ofSeconds(Math.max(0, now - host.lostAt()))) + " ago"));
        if (earlier > 0) {
            out.say("  and " + earlier + " earlier ones");
        }
    }

    /** Why a host has not carried out an order. */
    static Optional<String> refusal(Map<NodeName, Receipt> receipts, HostEntry host) {
        Receipt receipt = receipts.get(host.name());
        return receipt == null
                ? Optional.of(NO_ANSWER)
                : Optional.of(receipt.getRefusal()).filter(text -> !text.isEmpty());
    }

    /** The hosts that others know, and that the rotation does not. */
    static NavigableMap<NodeName, String> strangers(
            Map<NodeName, Receipt> receipts, List<HostEntry> recipients, Collection<NodeName> leftBehind) {
        NavigableMap<NodeName, String> found = new TreeMap<>();
        receipts.forEach((witness, receipt) -> OrderCodec.names(receipt.getOthers())
                .forEach(name ->
                        found.put(name, witness + " knows it, but it was not known here when the command began")));
        recipients.forEach(host -> found.remove(host.name()));
        leftBehind.forEach(found::remove);
        return found;
    }

    static String list(Map<NodeName, String> reasons) {
        return reasons.entrySet().stream()
                .map(one -> "  " + one.getKey() + ": " + one.getValue() + "\n")
                .collect(Collectors.joining());
    }
}
