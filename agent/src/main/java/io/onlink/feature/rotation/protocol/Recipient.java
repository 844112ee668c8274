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
 * Carries out the orders of a coordinator, which may be this host. Each step is on the disk before its receipt goes out.
 *
 * <p>With its promise, it stores the number of the rotation, and refuses lower numbers from then on.
 */
public final class Recipient {
    private static final int QUESTIONS_A_SECOND = 5;

    private final Self self;
    private final KeyStore store;
    private final Hosts hosts;
    private final RotationIo link;
    private final Listener listener;
    private final TokenBucket questions;

    /** For the promised rotation. */
    private @Nullable KeyBox box;

    /** The hosts that the receipt for USE has vouched for. */
    private @Nullable Set<NodeName> vouched;

    /** Told what has been done, and on whose order. */
    public interface Listener {
        void keysChanged(String what, NodeName by);

        /** The loop has to read the {@link Exclusions}. */
        void removed(Removal removal, NodeName by);
    }

    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        final boolean superseded;

        Refusal(String text, boolean superseded) {
            super(text);
            this.superseded = superseded;
        }
    }

    /** The last step that this host has taken. */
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

    public Recipient(Self self, KeyStore store, Hosts hosts, RotationIo link, Listener listener) {
        this.self = self;
        this.store = store;
        this.hosts = hosts;
        this.link = link;
        this.listener = listener;
        this.questions = new TokenBucket(QUESTIONS_A_SECOND, 4 * QUESTIONS_A_SECOND, link.now());
    }

    /** Returns the receipt. There is none unless a peer or this host has signed the order. */
    public Optional<byte[]> handle(byte[] frame) {
        Signed signed = OrderCodec.parse(Signed.parser(), frame).orElse(Signed.getDefaultInstance());
        Order order =
                OrderCodec.parse(Order.parser(), signed.getBody().toByteArray()).orElse(Order.getDefaultInstance());
        Host sender = OrderCodec.name(order.getSender())
                .flatMap(name -> name.equals(self.name()) ? Optional.of(self.host()) : hosts.find(name))
                .filter(host -> host.boot() != 0 && !hosts.exclusions.isRemoved(host.node()))
                .filter(host -> OrderCodec.isFrom(host, signed, Purpose.ORDER))
                .orElse(null);
        if (sender == null || (order.getStep() == Step.ASK && !questions.take(link.now()))) {
            return Optional.empty();
        }
        Receipt.Builder receipt =
                Receipt.newBuilder().setSender(self.name().text()).setOrder(OrderCodec.hash(frame));
        try {
            switch (order.getStep()) {
                case ASK -> {}
                case REMOVE -> remove(order, sender);
                case FORGET -> forget(order);
                case PROMISE, INSTALL, USE, RETIRE -> rotate(order, signed, sender);
                case UNRECOGNIZED -> throw new Refusal(Host.TOO_OLD, false);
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

    /** The rotation that this host follows. It ends with the key that it began with. */
    Optional<Ballot> promised() {
        return Taken.parse(store.stored().rotation()).map(Taken::ballot).filter(this::isCurrent);
    }

    private boolean isCurrent(Ballot ballot) {
        return store.keyring().fingerprints().contains(ballot.meshKey());
    }

    /** Usually the hosts that are heard here are the recipients, and need not be listed. */
    private List<NodeName> others(Order order) {
        if (order.getRecipients().isEmpty()) {
            return List.of();
        }
        Set<NodeName> left = Set.copyOf(OrderCodec.names(order.getLeftBehind()));
        List<Host> known = Stream.concat(hosts.all().stream(), Stream.of(self.host()))
                .filter(host -> !left.contains(host.name()))
                .toList();
        List<NodeName> heard = known.stream()
                .filter(host -> host.state() != Host.State.SILENT)
                .map(Host::name)
                .toList();
        boolean same = OrderCodec.hash(heard).equals(order.getRecipients());
        return known.stream()
                .filter(host -> !same || host.state() == Host.State.SILENT)
                .map(Host::name)
                .toList();
    }

    private void remove(Order order, Host sender) throws Refusal {
        Optional<String> problem = Optional.empty();
        for (String line :
                order.getRemovals().lines().limit(Exclusions.MAX_REMOVALS).toList()) {
            Removal removal;
            try {
                removal = Removal.parse(line);
            } catch (IllegalArgumentException e) {
                throw new Refusal("it cannot read the order", false);
            }
            if (hosts.exclusions.removals().stream().anyMatch(known -> known.isSameAs(removal))) {
                continue;
            } else if (!self.isApproved(Removal.statement(removal.node()), removal.approval())) {
                problem = Optional.of("it needs the signature of its authority");
                continue;
            }
            hosts.exclusions.add(removal, link.now());
            NodeName name = removal.node().name();
            if (hosts.find(name).map(host -> removal.covers(host.node())).orElse(true)) {
                hosts.register.remove(List.of(name));
            }
            listener.removed(removal, sender.name());
        }
        if (problem.isPresent()) {
            throw new Refusal(problem.get(), false);
        }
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
            }
        }
    }

    private void rotate(Order order, Signed signed, Host sender) throws Refusal {
        Ballot ballot = Ballot.parse(order.getBallot())
                .filter(one -> sender.node().key().equals(Optional.of(one.coordinator())))
                .orElseThrow(() -> new Refusal("it cannot read the order", false));
        if (!self.acceptsKeys()) {
            throw new Refusal(Planning.NO_SETTING, false);
        }
        Taken next = new Taken(order.getStepValue(), ballot);
        int done = Taken.parse(store.stored().rotation())
                .filter(taken -> taken.ballot.equals(ballot))
                .map(Taken::step)
                .orElse(0);
        if (next.step > done + 1 || (done == 0 && !isNewest(ballot))) {
            throw new Refusal("another rotation has begun meanwhile", true);
        } else if (done == 0 && !self.isApproved(order.getBallot(), order.getApproval())) {
            throw new Refusal("it needs the signature of its authority", false);
        } else if (next.step <= done) {
            // The receipt was lost.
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

    private void install(Order order, Signed signed, Taken next, Host sender) throws Refusal {
        MeshKey key = Optional.ofNullable(box)
                .flatMap(own -> own.open(signed.getSealedKey().toByteArray()))
                .filter(opened -> OrderCodec.hash(opened).equals(order.getKeyHash()))
                .orElseThrow(() -> new Refusal("its agent has restarted meanwhile", false));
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

    private void retire(Order order, Taken next, Host sender) throws Refusal {
        MeshKey key = newKey(order);
        save(List.of(key), next);
        List<NodeName> left = OrderCodec.names(order.getLeftBehind());
        Set<NodeName> kept = new HashSet<>(vouched == null ? names() : vouched);
        left.forEach(kept::remove);
        hosts.exclusions.keepOnly(kept);
        hosts.register.remove(left);
        hosts.register.keyRetired();
        listener.keysChanged("retired all mesh keys but " + key, sender.name());
    }

    private Set<NodeName> names() {
        return hosts.all().stream().map(Host::name).collect(Collectors.toSet());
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
