package io.onlink.feature.rotation.protocol;

import com.google.protobuf.ByteString;
import io.onlink.base.crypto.KeyBox;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.crypto.TokenBucket;
import io.onlink.base.error.IoErrors;
import io.onlink.base.key.Purpose;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.StoredKeys;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Order.Step;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This class carries out the signed requests (orders) to rotate the mesh key, or to remove or forget hosts. The
 * requests come from the host that runs the command, which may be this host. Each step of a rotation is stored on disk
 * before this host sends its reply (a receipt).
 *
 * <p>Rotations are numbered. In the first step of a rotation, this host promises to follow it: the host stores the
 * rotation's number, and refuses rotations with lower numbers from then on.
 */
public final class Recipient {
    private static final int QUESTIONS_A_SECOND = 5;

    private final Self self;
    private final KeyStore store;
    private final Hosts hosts;
    private final RotationIo link;
    private final Listener listener;
    private final TokenBucket questions;
    final Passenger passenger;

    /**
     * During a key rotation, the new mesh key is sent to this host encrypted for this key pair. The field is null when
     * this host is not waiting for a new mesh key.
     */
    private @Nullable KeyBox box;

    /**
     * This set has the members that this host knew when it began to encrypt with the new mesh key of a rotation. When
     * the old key is retired, these members are trusted to have the new key.
     */
    private @Nullable Set<NodeName> vouched;

    /** The listener is told of each change of mesh keys and each host removal, and of the host that has ordered it. */
    public interface Listener {
        void keysChanged(String what, NodeName by);

        /**
         * Reports that the host {@code by} has removed a host from the mesh. The listener must then make the agent
         * reconcile its routes, so that the removal takes effect.
         */
        void removed(Removal removal, NodeName by);

        /** Reports a new {@code onlink forget}. The listener must cause a call of {@link Coordinator#spread}. */
        void forgot();
    }

    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        final boolean superseded;

        Refusal(String text, boolean superseded) {
            super(text);
            this.superseded = superseded;
        }
    }

    /**
     * This record has the last step that this host has taken in a key rotation, and that rotation's id
     * ({@code ballot}). The steps are: 1 promise to take part, 2 install the new key, 3 encrypt with it, 4 retire the
     * old keys.
     */
    private record Taken(int step, Ballot ballot) {
        static Optional<Taken> parse(String line) {
            return line.matches("[1-4] .*")
                    ? Ballot.parse(line.substring(2)).map(ballot -> new Taken(line.charAt(0) - '0', ballot))
                    : Optional.empty();
        }

        @Override
        public String toString() {
            return step + " " + ballot;
        }
    }

    public Recipient(Self self, KeyStore store, Hosts hosts, RotationIo link, Listener listener, Passenger passenger) {
        this.passenger = passenger;
        this.self = self;
        this.store = store;
        this.hosts = hosts;
        this.link = link;
        this.listener = listener;
        this.questions = new TokenBucket(QUESTIONS_A_SECOND, 4 * QUESTIONS_A_SECOND, link.now());
    }

    /**
     * Carries out a signed request, and returns the signed reply (a receipt). A request is ignored unless a peer or
     * this host has signed it. A request that only asks for information is also ignored if more such requests arrive
     * than {@link #QUESTIONS_A_SECOND} allows.
     */
    public Optional<byte[]> handle(byte[] frame) {
        Signed signed = OrderCodec.parse(Signed.parser(), frame).orElse(Signed.getDefaultInstance());
        Order order =
                OrderCodec.parse(Order.parser(), signed.getBody().toByteArray()).orElse(Order.getDefaultInstance());
        Optional<HostEntry> named = OrderCodec.name(order.getSender()).flatMap(this::find);
        if (named.isEmpty()) {
            return Optional.empty();
        }
        HostEntry sender = named.get();
        boolean isMember = !sender.isGone() && !hosts.exclusions.isRemoved(sender.node());
        if (!isMember || !OrderCodec.isFrom(sender, signed, Purpose.ORDER)) {
            return Optional.empty();
        }
        if ((order.getStep() == Step.ASK || order.getStep() == Step.CHECK_SETTINGS) && !questions.take(link.now())) {
            return Optional.empty();
        }
        Receipt.Builder receipt =
                Receipt.newBuilder().setSender(self.name().text()).setOrder(OrderCodec.hash(frame));
        try {
            switch (order.getStep()) {
                case ASK -> {}
                case REMOVE -> remove(order, sender);
                case FORGET -> forget(order);
                case SETTINGS, CHECK_SETTINGS -> passenger.handle(order, sender.name(), receipt);
                case PROMISE, INSTALL, USE, RETIRE -> rotate(order, signed, sender);
                case UNRECOGNIZED -> throw new Refusal("its version is too old", false);
            }
        } catch (Refusal e) {
            receipt.setRefusal(String.valueOf(e.getMessage())).setSuperseded(e.superseded);
        }
        if (order.getStep() == Step.PROMISE && box != null) {
            receipt.setBox(ByteString.copyFrom(box.publicKey()));
        }
        receipt.setNumber(promised().map(Ballot::number).orElse(0L))
                .setKeys(OrderCodec.lines(store.keyring().fingerprints()))
                .setAcceptsKeys(self.acceptsKeys())
                .setOthers(OrderCodec.lines(others(order)));
        return Optional.of(
                OrderCodec.sign(receipt.build(), Purpose.RECEIPT, self.keys()).toByteArray());
    }

    private Optional<HostEntry> find(NodeName name) {
        return name.equals(self.name()) ? Optional.of(self.host()) : hosts.find(name);
    }

    /**
     * Returns the id (ballot) of the key rotation that this host has agreed to take part in. The result is empty once
     * the mesh key that this rotation replaces has been deleted.
     */
    Optional<Ballot> promised() {
        return Taken.parse(store.stored().rotation()).map(Taken::ballot).filter(this::isCurrent);
    }

    private boolean isCurrent(Ballot ballot) {
        return store.keyring().fingerprints().contains(ballot.meshKey());
    }

    /**
     * Returns the known hosts that the sender of {@code order}, a signed request, may have overlooked; hosts that the
     * request explicitly excludes are ignored. If the request's hash of its receivers' names matches the hosts that
     * this host sees as alive, only the unreachable hosts can have been overlooked, so only they are returned.
     * Otherwise all known hosts are returned, or none if the request has no such hash.
     */
    private List<NodeName> others(Order order) {
        if (order.getRecipients().isEmpty()) {
            return List.of();
        }
        Set<NodeName> left = Set.copyOf(OrderCodec.names(order.getLeftBehind()));
        List<HostEntry> known = Stream.concat(hosts.all().stream(), Stream.of(self.host()))
                .filter(host -> !left.contains(host.name()))
                .toList();
        List<NodeName> heard = known.stream()
                .filter(host -> host.state() != HostEntry.State.SILENT)
                .map(HostEntry::name)
                .toList();
        boolean same = OrderCodec.hash(heard).equals(order.getRecipients());
        return known.stream()
                .filter(host -> !same || host.state() == HostEntry.State.SILENT)
                .map(HostEntry::name)
                .toList();
    }

    private void remove(Order order, HostEntry sender) throws Refusal {
        List<Removal> removals;
        try {
            removals = order.getRemovals()
                    .lines()
                    .limit(Exclusions.MAX_REMOVALS)
                    .map(Removal::parse)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new Refusal("it cannot read the order", false);
        }
        Optional<String> problem = Optional.empty();
        for (Removal removal : missed(removals)) {
            if (isKnown(removal)) {
                continue;
            } else if (!self.isApproved(Removal.statement(removal.node()), removal.approval())) {
                problem = Optional.of("it needs the signature of its authority");
                continue;
            }
            hosts.exclusions.add(removal, link.now());
            hosts.register.remove(removal);
            listener.removed(removal, sender.name());
        }
        if (problem.isPresent()) {
            throw new Refusal(problem.get(), false);
        }
    }

    /**
     * Returns the removals that this host has missed, from a list that begins with the oldest. If this host's list is
     * full, it has dropped the removals before the first one that it knows. They must not displace newer ones.
     */
    private List<Removal> missed(List<Removal> removals) {
        boolean hasDropped = hosts.exclusions.removals().size() == Exclusions.MAX_REMOVALS
                && removals.stream().anyMatch(this::isKnown);
        return removals.stream()
                .dropWhile(removal -> hasDropped && !isKnown(removal))
                .filter(removal -> !isKnown(removal))
                .toList();
    }

    private boolean isKnown(Removal removal) {
        return hosts.exclusions.removals().stream().anyMatch(known -> known.isSameAs(removal));
    }

    private void forget(Order order) throws Refusal {
        List<Forgetting> runs;
        try {
            runs = order.getForgettings()
                    .lines()
                    .limit(Forgettings.MAX_RUNS)
                    .map(Forgetting::parse)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new Refusal("it cannot read the order", false);
        }
        for (Forgetting run : runs) {
            if (run.names().size() > HostRegister.MAX_HOSTS) {
                throw new Refusal("it cannot read the order", false);
            } else if (hosts.forgettings.contains(run)) {
                continue;
            }
            if (!self.isApproved(run.statement(), run.approval())) {
                throw new Refusal("it needs the signature of its authority", false);
            } else if (hosts.forgettings.add(run)) {
                hosts.register.forget(run.names());
                listener.forgot();
            }
        }
    }

    private void rotate(Order order, Signed signed, HostEntry sender) throws Refusal {
        Ballot ballot =
                Ballot.parse(order.getBallot()).orElseThrow(() -> new Refusal("it cannot read the order", false));
        if (!sender.node().key().equals(Optional.of(ballot.coordinator()))) {
            throw new Refusal("it cannot read the order", false);
        }
        if (!self.acceptsKeys()) {
            throw new Refusal(Planning.NO_SETTING, false);
        }
        Taken next = new Taken(order.getStepValue(), ballot);
        Optional<Taken> last = Taken.parse(store.stored().rotation());
        int done = last.isPresent() && last.get().ballot.equals(ballot) ? last.get().step : 0;
        if (next.step > done + 1 || (done == 0 && !isNewest(ballot))) {
            throw new Refusal("another rotation has begun meanwhile", true);
        } else if (done == 0 && !self.isApproved(order.getBallot(), order.getApproval())) {
            throw new Refusal("it needs the signature of its authority", false);
        } else if (next.step <= done) {
            // This host has already done this step of the key rotation. The host that runs the rotation has repeated
            // its request, presumably because this host's reply was lost.
            if (order.getStep() != Step.PROMISE) {
                var unused = newKey(order);
            }
            box = box == null && done == Step.PROMISE_VALUE ? new KeyBox() : box;
            return;
        }
        switch (order.getStep()) {
            case PROMISE -> {
                save(store.stored(), next);
                box = new KeyBox();
                vouched = null;
            }
            case INSTALL -> install(order, signed, next, sender);
            case USE -> {
                MeshKey key = newKey(order);
                save(
                        Stream.concat(Stream.of(key), store.keyring().keys().stream())
                                .distinct()
                                .toList(),
                        next);
                vouched = names();
                listener.keysChanged("gossip is now encrypted with the key " + key, sender.name());
            }
            default -> retire(order, next, sender);
        }
    }

    private boolean isNewest(Ballot ballot) {
        return isCurrent(ballot) && promised().map(ballot::isAfter).orElse(true);
    }

    private void install(Order order, Signed signed, Taken next, HostEntry sender) throws Refusal {
        Optional<MeshKey> opened =
                box == null ? Optional.empty() : box.open(signed.getSealedKey().toByteArray());
        if (opened.isEmpty() || !OrderCodec.hash(opened.get()).equals(order.getKeyHash())) {
            throw new Refusal("its agent has restarted meanwhile", false);
        }
        MeshKey key = opened.get();
        List<MeshKey> keys = new ArrayList<>(store.keyring().keys());
        if (keys.size() == Keyring.MAX_KEYS) {
            List<String> inUse = OrderCodec.fingerprints(order.getInUse());
            keys.subList(1, keys.size()).removeIf(old -> !inUse.contains(old.fingerprint()));
        }
        if (keys.size() == Keyring.MAX_KEYS || keys.stream().anyMatch(old -> old.id() == key.id())) {
            throw new Refusal("it has no room for another key", false);
        }
        keys.add(key);
        save(keys, next);
        box = null;
        listener.keysChanged("added the mesh key " + key, sender.name());
    }

    private void retire(Order order, Taken next, HostEntry sender) throws Refusal {
        MeshKey key = newKey(order);
        save(List.of(key), next);
        List<NodeName> left = OrderCodec.names(order.getLeftBehind());
        Set<NodeName> kept = new HashSet<>(vouched == null ? names() : vouched);
        left.forEach(kept::remove);
        hosts.register.keyRetired(left);
        hosts.exclusions.keepOnly(kept);
        listener.keysChanged("retired all mesh keys but " + key, sender.name());
    }

    private Set<NodeName> names() {
        return hosts.all().stream().map(HostEntry::name).collect(Collectors.toSet());
    }

    private MeshKey newKey(Order order) throws Refusal {
        return store.keyring().keys().stream()
                .filter(key -> OrderCodec.hash(key).equals(order.getKeyHash()))
                .findFirst()
                .orElseThrow(() -> new Refusal("its key file was changed meanwhile", false));
    }

    private void save(List<MeshKey> keys, Taken step) throws Refusal {
        save(store.stored().with(keys, store.fileKeys()), step);
    }

    private void save(StoredKeys keys, Taken step) throws Refusal {
        try {
            store.store(keys.at(step.toString()));
        } catch (IOException e) {
            throw new Refusal("it cannot store the key: " + IoErrors.text(e), false);
        }
    }
}
