package io.onlink.feature.meshsettings;

import io.onlink.base.config.Config;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.status.Problem;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.feature.rotation.protocol.Orders;
import io.onlink.feature.rotation.protocol.Passenger;
import io.onlink.feature.rotation.protocol.Ring;
import io.onlink.feature.rotation.protocol.Transcript;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the orders about the mesh's settings, and brings the newest line to the hosts that lack it. In a mesh without
 * such settings, it sends nothing. Only the thread of the orders uses it, except where a method says otherwise.
 *
 * <p>Two changes at once must not both succeed. So a host stores the newest draft that it has checked, and reports
 * it when a line arrives that the draft would replace. A change needs a majority for its draft and for its line,
 * and two majorities share a host.
 */
public final class SettingsOrders implements Passenger {
    /** A host without the settings asks this many members at a time. */
    private static final int ASKED = 3;

    /** The IDs of lost lines must leave room in a new line for those of its predecessors. */
    private static final int MOST_REMEMBERED = 32;

    final MeshSettings settings;
    private final Consequences consequences;
    private final Ring ring;
    private final Random random;

    private volatile @Nullable Contest contest;
    private Coordinator.@Nullable Parts known;
    private boolean isTrying;

    private List<Advertisement> alive = List.of();
    private String toldOf = "";
    private int asking;

    /**
     * What other hosts have reported while this host had {@code line} and the mesh key {@code key}: their newest
     * attempt, a rival draft, and lost lines. A new key ends that, because a removed host may have invented it.
     */
    private record Contest(Optional<SettingsLine> line, String key, int attempt, boolean hasRival, List<Loss> lost) {}

    public SettingsOrders(MeshSettings settings, Consequences consequences, Random random) {
        this.settings = settings;
        this.consequences = consequences;
        this.random = random;
        this.ring = new Ring(random);
    }

    @Override
    public void handle(Order order, NodeName sender, Receipt.Builder receipt) {
        Optional<SettingsLine> offered = SettingsLine.read(order.getSettings());
        offered.ifPresent(line -> settings.offer(line, sender));
        Optional<SettingsLine> own = settings.line();
        receipt.setOwn(String.join("\n", settings.ownKeys()))
                .setVoters(known == null ? 0 : Poll.voters(known, this).size());
        if (own.isPresent()
                && offered.map(line -> own.get().isAfter(line, settings.meshKey()))
                        .orElse(true)) {
            receipt.setSuperseded(true).setSettings(own.get().toString()).setRefusal("it has a newer change");
        } else if (!own.equals(offered)) {
            receipt.setRefusal("it needs the signature of its authority");
        } else if (order.getStep() == Order.Step.CHECK_SETTINGS) {
            check(order, receipt);
        } else if (own.isPresent()) {
            receipt.setSuperseded(settings.isOutranked(own.get()))
                    .setPending(!settings.isApplied())
                    .setRisks(consequences.obstacle().get().orElse(""));
            reportLoss(own.get(), receipt);
        }
        // An answer counts towards a majority, so this host must still know what it has said after a power cut.
        if (receipt.getRefusal().isEmpty()
                && !order.getDryRun()
                && !consequences.flush().getAsBoolean()) {
            receipt.setPending(true)
                    .setRisks(("it cannot store the change; see 'onlink status' there\n" + receipt.getRisks()).strip());
        }
    }

    private void check(Order order, Receipt.Builder receipt) {
        SettingsLine draft = SettingsLine.read(order.getDraft()).orElse(null);
        if (draft == null || !settings.isApproved(draft.draftStatement(), draft.approval())) {
            receipt.setRefusal(draft == null ? "it cannot read the order" : "it needs the signature of its authority");
            return;
        }
        if (!order.getDryRun()) {
            settings.promise(draft);
        }
        receipt.setAttempt(nextAttempt() - 1).setSuperseded(!order.getDryRun() && settings.isOutranked(draft));
        reportLoss(draft, receipt);
        Config before = settings.present();
        Config after = settings.with(draft);
        List<String> risks = consequences.risks().apply(before, after);
        if (!order.getDryRun()
                && risks.isEmpty()
                && before.encrypt() != after.encrypt()
                && after.encrypt() == Config.Encrypt.REQUIRE) {
            isTrying = true;
            risks = consequences.tryEncryption().get().stream().toList();
            receipt.setPending(!risks.isEmpty());
        } else if (isTrying) {
            isTrying = false;
            consequences.endTrial().run();
        }
        receipt.setRisks(String.join("\n", risks));
    }

    private void reportLoss(SettingsLine next, Receipt.Builder receipt) {
        receipt.setLosses(settings.lostTo(next).stream()
                .map(line -> new Loss(line.id(), describeLoss(line)).toString())
                .collect(Collectors.joining("\n")));
    }

    /** The text does not depend on the draft, because a later command with other values prints it again. */
    private String describeLoss(SettingsLine line) {
        return settings.inForce()
                .filter(winner -> !winner.equals(line))
                .map(winner -> MeshSettings.loss(line, winner))
                .orElseGet(() -> "change " + line.serial() + " of an earlier mesh key or authority gives way; it sets "
                        + String.join(", ", line.values().readable().byKey().keySet()) + ": "
                        + line.values().readable());
    }

    /** Notes what the receipts of a change say about other drafts and lost lines. */
    void learn(Collection<Receipt> receipts, boolean rival) {
        int attempt = receipts.stream().mapToInt(Receipt::getAttempt).max().orElse(0);
        Set<String> ids = new HashSet<>();
        contest = new Contest(
                settings.line(),
                settings.meshKey(),
                Math.min(attempt, SettingsLine.MAX_ATTEMPT),
                rival || contest().filter(Contest::hasRival).isPresent(),
                Stream.concat(
                                receipts.stream()
                                        .flatMap(receipt -> Loss.in(receipt.getLosses()))
                                        .filter(loss -> ids.add(loss.id()))
                                        .limit(MeshSettings.MAX_LOST),
                                reportedLosses().stream().filter(loss -> ids.add(loss.id())))
                        .limit(MOST_REMEMBERED)
                        .toList());
    }

    /** Returns the losses that hosts have reported to a command on this host. Any thread may ask. */
    List<Loss> reportedLosses() {
        return contest().map(Contest::lost).orElse(List.of());
    }

    private Optional<Contest> contest() {
        return Optional.ofNullable(contest)
                .filter(known -> known.line.equals(settings.line()) && known.key.equals(settings.meshKey()));
    }

    /** Returns whether a rival draft or a lost line calls for a new line. Any thread may ask. */
    boolean isContested() {
        return settings.hasOpenDraft()
                || !reportedLosses().isEmpty()
                || contest().filter(Contest::hasRival).isPresent();
    }

    /** Returns the attempt that outranks all drafts for the next line of which this host knows. Any thread may ask. */
    int nextAttempt() {
        return Math.min(
                SettingsLine.MAX_ATTEMPT,
                1
                        + Math.max(
                                settings.checkedAttempt(),
                                contest().map(Contest::attempt).orElse(0)));
    }

    @Override
    public void spread(Coordinator.Parts parts, List<Advertisement> heard, Set<NodeName> arrived) {
        known = parts;
        alive = heard;
        Optional<SettingsLine> line = settings.line();
        if (line.isPresent()) {
            // Another mesh key can change which of two lines is newer.
            String news = settings.meshKey() + " " + line.get();
            Set<HostEntry> receivers = ring.toTell(
                    parts.self().name(), reachable(parts, Feature.TAKES_SETTINGS), !news.equals(toldOf), arrived);
            toldOf = news;
            tell(parts, receivers, () -> {});
        } else if (asking == 0
                && !settings.isOfThisMesh()
                && heard.stream().anyMatch(advert -> advert.features().contains(Feature.HAS_SETTINGS))) {
            List<HostEntry> holders = new ArrayList<>(reachable(parts, Feature.HAS_SETTINGS));
            Collections.shuffle(holders, random);
            asking = Math.min(ASKED, holders.size());
            tell(parts, holders.subList(0, asking), () -> asking--);
        }
    }

    /** Offers this host's line to each host, and takes a newer line from its receipt. */
    private void tell(Coordinator.Parts parts, Collection<HostEntry> hosts, Runnable afterEach) {
        if (hosts.isEmpty()) {
            return;
        }
        Signed order = parts.orders().sign(order(Order.Step.SETTINGS, settings.line()));
        for (HostEntry host : hosts) {
            parts.orders().send(List.of(host), any -> order, Orders.UNNOTICED_OUTAGE, receipts -> {
                // A host can hold its receipt back until it has been removed.
                receipts.values().stream()
                        .filter(receipt -> !parts.hosts().isRemoved(host))
                        .forEach(receipt -> SettingsLine.read(receipt.getSettings())
                                .ifPresent(newer -> settings.offer(newer, host.name())));
                afterEach.run();
            });
        }
    }

    static Order.Builder order(Order.Step step, Optional<SettingsLine> line) {
        return Order.newBuilder()
                .setStep(step)
                .setSettings(line.map(SettingsLine::toString).orElse(""));
    }

    /** Returns the members whose agents are running, and advertise this feature. */
    List<HostEntry> reachable(Coordinator.Parts parts, Feature feature) {
        Set<Long> runs = runsWith(feature);
        return parts.hosts().all().stream()
                .filter(host -> host.state() == HostEntry.State.ALIVE && runs.contains(host.boot()))
                .toList();
    }

    /** Returns the boot ids of the running agents that advertise this feature. */
    Set<Long> runsWith(Feature feature) {
        return alive.stream()
                .filter(advert -> advert.features().contains(feature))
                .map(Advertisement::boot)
                .collect(Collectors.toSet());
    }

    /** Without grants, the removed host may have issued the present values. */
    @Override
    public void afterRemoval(Transcript out) {
        settings.line()
                .filter(line -> !settings.hasAuthority())
                .ifPresent(line -> out.say("Any member could change the mesh's settings, so review them: "
                        + (line.values().equals(MeshValues.NONE)
                                ? "none is set"
                                : Problem.printable(line.values().toString()))));
    }
}
