package io.onlink.feature.rotation.protocol;

import com.google.protobuf.ByteString;
import io.onlink.base.crypto.KeyBox;
import io.onlink.base.crypto.MeshKey;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.status.Problem;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Order.Step;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Takes the mesh through the steps of a {@link RotationPlan}. A step begins when all recipients have taken the one before, so they can talk to
 * one another wherever it stops. Each attempt has a new key.
 */
final class Rotation {
    private static final String AGAIN = "The mesh works. Run the command again to finish";

    private final Coordinator.Parts parts;
    private final RotationPlan plan;
    private final String approval;
    private final MeshKey key;
    private final Transcript out;
    private final List<HostEntry> recipients;
    private final NavigableMap<NodeName, String> leftBehind;

    Rotation(Coordinator.Parts parts, RotationPlan plan, String approval, MeshKey key, Transcript out) {
        this.parts = parts;
        this.plan = plan;
        this.approval = approval;
        this.key = key;
        this.out = out;
        this.recipients = new ArrayList<>(plan.recipients());
        this.leftBehind = new TreeMap<>(plan.leftBehind());
    }

    void start() {
        // Two plans of this host can have the same ballot.
        if (parts.own().promised().filter(plan.ballot()::equals).isPresent()) {
            out.fail("another rotation has begun meanwhile, so this one stops");
            return;
        }
        out.say("1 of 3: giving the key " + key + " to " + count());
        take(Step.PROMISE, Map.of());
    }

    private String count() {
        return recipients.size() + (recipients.size() == 1 ? " host" : " hosts");
    }

    private void take(Step step, Map<NodeName, Receipt> before) {
        List<HostEntry> removed = recipients.stream()
                .filter(host -> parts.hosts().exclusions.isRemoved(host.node()))
                .toList();
        if (!removed.isEmpty()) {
            out.fail(removed.get(0).name() + " was removed meanwhile. " + AGAIN + ".");
            return;
        }
        Order.Builder order = Order.newBuilder()
                .setStep(step)
                .setBallot(plan.ballot().toString())
                .setApproval(approval)
                .setKeyHash(OrderCodec.hash(key))
                .setLeftBehind(OrderCodec.lines(leftBehind.keySet()))
                .setRecipients(
                        OrderCodec.hash(recipients.stream().map(HostEntry::name).toList()));
        if (step == Step.INSTALL) {
            Stream<String> inUse = before.values().stream()
                    .flatMap(receipt ->
                            OrderCodec.fingerprints(receipt.getKeys()).stream().limit(1));
            order.setInUse(OrderCodec.lines(new TreeSet<>(
                    Stream.concat(inUse, Stream.of(plan.ballot().meshKey())).toList())));
        }
        Signed signed = parts.orders().sign(order);
        parts.orders()
                .demand(
                        List.copyOf(recipients),
                        host -> step == Step.INSTALL
                                ? withKey(signed, before.getOrDefault(host.name(), Receipt.getDefaultInstance()))
                                : signed,
                        receipts -> taken(step, receipts));
    }

    private Signed withKey(Signed order, Receipt promise) {
        byte[] sealed = KeyBox.seal(key, promise.getBox().toByteArray()).orElse(new byte[0]);
        return order.toBuilder().setSealedKey(ByteString.copyFrom(sealed)).build();
    }

    private void taken(Step step, Map<NodeName, Receipt> receipts) {
        NodeName self = parts.self().name();
        NavigableMap<NodeName, String> failed = new TreeMap<>();
        recipients.forEach(
                host -> Planning.refusal(receipts, host).ifPresent(reason -> failed.put(host.name(), reason)));
        if (receipts.values().stream().anyMatch(Receipt::getSuperseded)) {
            out.fail(
                    "another rotation has begun meanwhile, so this one stops. If that one fails too, run the command again");
            return;
        } else if (failed.containsKey(self)) {
            out.fail("the rotation stops at this host: " + failed.get(self) + ". " + AGAIN + ".");
            return;
        } else if (step == Step.RETIRE) {
            finish(failed);
            return;
        }
        NavigableMap<NodeName, String> strangers = Planning.strangers(receipts, recipients, leftBehind.keySet());
        boolean stops = !plan.options().force()
                && !(failed.isEmpty() && (strangers.isEmpty() || plan.options().removal()));
        failed.putAll(strangers);
        if (stops) {
            out.fail("the rotation stops, because these hosts have not taken this step:\n" + Planning.list(failed)
                    + AGAIN
                    + (failed.keySet().stream().anyMatch(parts.hosts()::isHeard)
                            ? "."
                            : ". --force leaves such hosts behind."));
            return;
        } else if (!failed.isEmpty()) {
            out.say("These hosts are left behind:\n" + Planning.list(failed));
            leftBehind.putAll(failed);
            recipients.removeIf(host -> failed.containsKey(host.name()));
        }
        if (step == Step.INSTALL) {
            out.say("2 of 3: switching " + count() + " to it");
        } else if (step == Step.USE) {
            out.say("3 of 3: retiring the old key");
        }
        take(Step.forNumber(step.getNumber() + 1), receipts);
    }

    private void finish(Map<NodeName, String> failed) {
        if (!failed.isEmpty()) {
            out.fail("all hosts use the new key, but these may still accept the old one:\n" + Planning.list(failed)
                    + AGAIN + ".");
            return;
        }
        out.say("The mesh key is now " + key + " on " + count() + ".");
        out.say("Images, invitations and copies of the key file with the old key no longer work. Rebuild them with the"
                + " key file of this host.");
        if (!leftBehind.isEmpty() || plan.options().removal()) {
            out.say("A host without the key returns with "
                    + Problem.inviteAny(parts.self().authority().isPresent()) + ".");
        }
        out.end();
    }
}
