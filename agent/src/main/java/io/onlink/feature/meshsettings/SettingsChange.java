package io.onlink.feature.meshsettings;

import io.onlink.base.config.Setting;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.feature.rotation.protocol.Transcript;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@code onlink set --all} in the agent. One job tries a draft on all hosts, and a second one issues it, so
 * that the authority can sign in between. Only the thread of the orders uses it.
 */
public final class SettingsChange {

    /** This limit covers five tests of ESP and the move to WireGuard. */
    private static final Poll.Pace CHECK = new Poll.Pace(Duration.ofMillis(500), Duration.ofSeconds(30));

    /** A host applies a line within milliseconds, unless it is short of CPU time. */
    private static final Poll.Pace ISSUE = new Poll.Pace(Duration.ofMillis(50), Duration.ofMinutes(1));

    private static final int MOST_SHOWN = 12;

    /** A command that gets this error tries once more, because the other draft may have been refused long ago. */
    public static final String RIVAL = "another change of the mesh's settings has begun; run the command again";

    private static final String OVERTAKEN = "another change of the mesh's settings came first";
    private static final String UNCHANGED = "\nNothing was changed on any host.";

    private final SettingsOrders orders;
    private final MeshSettings settings;
    private @Nullable Checked checked;

    /** How the user wants a draft to be checked. */
    public enum Mode {
        SAFE,
        FORCE,
        DRY
    }

    private record Checked(Optional<SettingsLine> base, SettingsLine draft, Mode mode) {}

    public SettingsChange(SettingsOrders orders) {
        this.orders = orders;
        this.settings = orders.settings;
    }

    /** Returns what the command builds its draft on. Any thread may call it. */
    SettingsState state() {
        synchronized (settings) {
            return new SettingsState(
                    settings.inForce(),
                    kind(),
                    settings.nextSerial(),
                    orders.nextAttempt(),
                    settings.meshKey(),
                    orders.reportedLosses());
        }
    }

    private SettingsState.Kind kind() {
        boolean isOrphan = settings.line().isEmpty() && settings.inForce().isPresent();
        if (!isOrphan && (settings.isWaiting() || orders.isContested())) {
            return SettingsState.Kind.CONTESTED;
        }
        return settings.line().isEmpty() ? SettingsState.Kind.ORPHAN : SettingsState.Kind.VALID;
    }

    /** Asks all hosts what the draft would cut off. It builds on the {@link SettingsState#hash} {@code seen}. */
    void check(Coordinator.Parts parts, String seen, SettingsLine draft, Mode mode, Transcript out) {
        Optional<SettingsLine> base = settings.line();
        if (!state().hash().equals(seen)) {
            out.fail(OVERTAKEN + "; run the command again" + UNCHANGED);
            return;
        }
        if (parts.self().authority().isPresent() && draft.approval().equals(KnownNode.NONE)) {
            out.fail("this mesh has an authority, which has to sign this;"
                    + " run the command on the authority's host, or add --authority DIR" + UNCHANGED);
            return;
        }
        Order.Builder order = SettingsOrders.order(Order.Step.CHECK_SETTINGS, base)
                .setDraft(draft.toString())
                .setDryRun(mode == Mode.DRY);
        Poll poll = new Poll(parts, orders, CHECK);
        poll.ask(order, receipts -> {
            orders.learn(receipts.values(), false);

            // Only a valid line counts, so a member cannot block --force with a mere claim.
            Optional<String> objection = settings.line().equals(base)
                    ? objection(poll, mode)
                    : Optional.of(OVERTAKEN + "; run the command again" + UNCHANGED);
            if (objection.isEmpty() && (mode == Mode.FORCE || losses(poll).isEmpty())) {
                checked = new Checked(base, draft.unsigned(), mode);
                if (mode == Mode.DRY) {
                    out.say(poll.summary(base, draft, "would follow"));
                }
                out.end();
                return;
            }

            // A dry run ends the trials of encryption.
            if (mode != Mode.DRY && draft.values().has(Setting.ENCRYPT)) {
                new Poll(parts, orders, CHECK).ask(order.setDryRun(true), any -> {});
            }
            out.fail(losses(poll) + objection.orElse(UNCHANGED.strip()));
        });
    }

    private static Optional<String> objection(Poll poll, Mode mode) {
        List<String> refusals = poll.lines(Receipt::getRefusal);
        if (poll.refusesHere() || (mode != Mode.FORCE && !refusals.isEmpty())) {
            return Optional.of(shown(refusals) + UNCHANGED);
        } else if (mode == Mode.FORCE) {
            return Optional.empty();
        }
        List<String> risks = new ArrayList<>(poll.lines(Receipt::getRisks));
        if (!poll.hostsWith(Receipt::getSuperseded).isEmpty()) {
            risks.add(RIVAL);
        }
        poll.minority()
                .ifPresent(text -> risks.add(text + ", so the others may have a change that this one would replace"));

        return risks.isEmpty()
                ? Optional.empty()
                : Optional.of(shown(risks) + UNCHANGED + " To make the change anyway, add --force.");
    }

    /** Issues the line that {@link #check} has accepted. The present line is repeated without a check. */
    void issue(Coordinator.Parts parts, SettingsLine line, Mode mode, Transcript out) {
        Optional<SettingsLine> base = settings.line();
        Checked last = checked;
        boolean isChecked =
                last != null && last.mode != Mode.DRY && last.base.equals(base) && last.draft.equals(line.unsigned());
        if (!isChecked && !base.equals(Optional.of(line))) {
            out.fail(OVERTAKEN + "; run the command again" + UNCHANGED);
            return;
        }

        Poll poll = new Poll(parts, orders, ISSUE);
        poll.ask(SettingsOrders.order(Order.Step.SETTINGS, Optional.of(line)), receipts -> {
            boolean rival = !poll.hostsWith(Receipt::getSuperseded).isEmpty();
            orders.learn(receipts.values(), rival);
            if (poll.refusesHere()) {
                out.fail(losses(poll) + shown(poll.lines(Receipt::getRefusal)) + UNCHANGED);
                return;
            }
            out.say(poll.summary(base, line, "follow"));
            List<String> failures = new ArrayList<>(poll.failures(base, line));
            if (rival || !settings.line().equals(Optional.of(line))) {
                failures.add("another change at the same time may replace this one; run the command again");
            }

            if (mode != Mode.FORCE) {
                poll.minority()
                        .ifPresent(text ->
                                failures.add(text + ", so another change may replace this one; run the command again"));
            }
            if (failures.isEmpty() && losses(poll).isEmpty()) {
                out.end();
            } else {
                out.fail((losses(poll) + String.join("\n", failures)).strip());
            }
        });
    }

    /** Every failure begins with this text, because the next command accounts for these losses without a refusal. */
    private static String losses(Poll poll) {
        List<String> losses = poll.lines(
                receipt -> Loss.in(receipt.getLosses()).map(Loss::text).collect(Collectors.joining("\n")));
        return losses.isEmpty()
                ? ""
                : shown(losses) + "\nto go on from the present values, run the command again on this host\n";
    }

    private static String shown(List<String> lines) {
        return lines.stream().limit(MOST_SHOWN).collect(Collectors.joining("\n"))
                + (lines.size() > MOST_SHOWN ? "\nand " + (lines.size() - MOST_SHOWN) + " more" : "");
    }
}
