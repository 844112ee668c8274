package io.onlink.feature.encryption.ipsec;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PairStatus.Keys;
import io.onlink.core.status.PairStatus.Kind;
import io.onlink.feature.encryption.ipsec.EspMessage.Side;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The encryption between this node and one peer. Both run the same rules, which lose no packet:
 *
 * <ol>
 *   <li>Either node starts an epoch with a new public key, and the other follows. Both install the candidate keys.
 *   <li>A node sends traffic with its candidate once a test packet has passed in each direction.
 *   <li>It drops unencrypted packets while the peer is committed to encrypting.
 *   <li>It stops encrypting only after the peer has confirmed that it accepts unencrypted packets.
 *   <li>It deletes a receiving key only after the peer has confirmed that it no longer has the sending key.
 * </ol>
 *
 * <p>The receiver of a test packet reports whether its kernel has decrypted it. With rule 2, a node points its outgoing policies to
 * the new SPI, and deletes its old sending key. Rule 3 waits for {@link #ENFORCE_DELAY}, and rule 5 for {@link #RETIRE_DELAY}.
 */
final class Pair {
    static final long KEY_LIFETIME = TimeUnit.HOURS.toNanos(1);
    static final long KEY_BYTES = 64L << 30;

    /** How long unencrypted packets may still be under way. */
    private static final long ENFORCE_DELAY = TimeUnit.SECONDS.toNanos(2);

    /** How long packets with a replaced key may still be under way. */
    private static final long RETIRE_DELAY = TimeUnit.SECONDS.toNanos(10);

    /** Least time between epochs while states vanish or cannot be installed. */
    private static final long REPAIR_INTERVAL = TimeUnit.SECONDS.toNanos(2);

    /** Time between epochs while the path is down. Their tests show whether ESP is the reason. */
    private static final long RETEST_INTERVAL = TimeUnit.SECONDS.toNanos(30);

    /** ESP counts as blocked after so many failed tests during which messages passed. */
    private static final int TESTS = 5;

    /** Limits the states that a peer can make this kernel hold. */
    private static final int MAX_STATES = 32;

    private final Ipv4 address;
    private final RandomGenerator random;

    private EspSettings settings;

    private EspPeer peer = EspPeer.SILENT;
    private Installed installed;
    private EspChannel channel = new EspChannel(0);

    /** What the peer advertised when it was last heard; null before that. */
    private @Nullable Set<Feature> peerFeatures;

    /** While the peer is silent, its claim may be outdated or missing, so the mode can only become stricter. */
    private PairMode mode = PairMode.PLAIN;

    private long epoch;
    private long epochStart;
    private boolean tunnel;
    private @Nullable EphemeralKey ownKey;

    /** The public key that {@link #ownKey} was combined with. */
    private @Nullable String peerKey;

    private @Nullable Candidate candidate;
    private boolean rekeyRequested;

    /** The key that traffic is sent with. */
    private @Nullable EspState active;

    private boolean enforcing;
    private OptionalLong enforceAt = OptionalLong.empty();
    private boolean blocked;
    private long since;

    /** When to delete the receiving keys that the peer no longer uses. */
    private final Map<EspState, Long> retired = new HashMap<>();

    private record Candidate(EspState in, EspState out) {}

    /** Continues with what a previous run has left in the kernel. */
    Pair(EspSettings settings, Ipv4 address, Installed installed, RandomGenerator random) {
        this.settings = settings;
        this.address = address;
        this.installed = installed;
        this.random = random;
        for (EspPolicy policy : installed.policies()) {
            if (!policy.selector().out()) {
                enforcing |= policy.selector().mark() == 0
                        && receivingKeys().findAny().isPresent();
            } else if (policy.block()) {
                mode = PairMode.REQUIRE;
            } else if (!policy.isTest()) {
                boolean anySource =
                        policy.selector().mark() == 0 && policy.selector().src().equals(Ipv4.ANY);
                mode = mode.orStricter(anySource ? PairMode.REQUIRE : PairMode.PREFER);
                active = policy.template().src().equals(settings.self()) ? policy.template() : active;
            }
        }
    }

    void rekey() {
        rekeyRequested = true;
    }

    /** Takes the news for a pass. A message must be from the run that {@code now} names. */
    void observe(EspSettings own, EspPeer now, Installed inKernel, @Nullable EspMessage message) {
        settings = own;
        peer = now;
        installed = inKernel;
        Advertisement agent = now.agent();
        mode = own.wish(address).orStricter(agent == null ? mode.orStricter(now.mode()) : now.mode());
        peerFeatures = agent == null ? peerFeatures : agent.features();
        if (agent != null && agent.boot() != channel.boot) {
            channel = new EspChannel(agent.boot());
        }
        if (message != null) {
            channel.receive(message);
        }
    }

    /** Forgets the peer's newest message, so that everything stays as it is until the next. False if there is none. */
    boolean dropMessage() {
        return channel.drop();
    }

    /** Applies the rules and changes the kernel. While the peer's agent is silent, everything stays as it is. */
    void reconcile(EspKernel kernel, Timers timers) throws KernelException {
        Side theirs = channel.theirs();
        Map<EspState, EspKey> fresh = Map.of();
        if (peer.agent() != null && !peerHas(Feature.KEY_EXCHANGE)) {
            endEpoch();
            active = null;
            enforcing = false;
            blocked = false;
            receivingKeys().forEach(key -> retired.put(key, timers.now));
        } else if (peer.agent() != null && theirs != null) {
            fresh = exchange(theirs, timers);
            chooseSendingKey(theirs);
            chooseEnforcing(theirs, timers);
            retire(theirs, timers);
        }
        maintain(kernel, timers);
        for (Map.Entry<EspState, EspKey> key : fresh.entrySet()) {
            kernel.add(key.getKey(), key.getValue());
        }
    }

    /** Gives the kernel the policies of the present state, and deletes the keys that are over. Applies no rule. */
    void maintain(EspKernel kernel, Timers timers) throws KernelException {
        retired.keySet().retainAll(installed.states().keySet());
        installed.change(kernel, policies(), state -> keeps(state, timers));
    }

    /** Rule 1. Returns the keys to install; they are not kept, so none can be installed twice. */
    private Map<EspState, EspKey> exchange(Side theirs, Timers timers) {
        if (!willing() || !theirs.willing()) {
            endEpoch();
            blocked = false;
            return Map.of();
        }
        if (ownKey == null || theirs.epoch() > epoch || needsNewKeys(theirs, timers)) {
            endEpoch();
            epoch = Math.max(epoch + 1, theirs.epoch());
            epochStart = timers.now;
            tunnel = usesVti();
            ownKey = new EphemeralKey(random);
        }
        if (peerKey != null
                || theirs.epoch() != epoch
                || theirs.tunnel() != tunnel
                || theirs.publicKey().equals(EspMessage.NO_KEY)
                || installed.states().size() >= MAX_STATES) {
            return Map.of();
        }
        peerKey = theirs.publicKey();
        EphemeralKey.Keys keys = ownKey.agree(peerKey).orElse(null);
        if (keys == null) {
            return Map.of();
        }
        candidate = new Candidate(
                new EspState(address, settings.self(), keys.in().spi(), tunnel),
                new EspState(settings.self(), address, keys.out().spi(), tunnel));
        return Map.of(candidate.in, keys.in(), candidate.out, keys.out());
    }

    private boolean needsNewKeys(Side theirs, Timers timers) {
        if (tunnel != usesVti()) {
            return true;
        }
        if (peerKey == null) {
            return false;
        }
        if (rekeyRequested || !peerKey.equals(theirs.publicKey())) {
            return true;
        }
        if (candidate == null || !exists(candidate.in) || !exists(candidate.out)) {
            return timers.reached(epochStart + REPAIR_INTERVAL);
        }
        return installed.usage(candidate.out).bytes() >= KEY_BYTES
                || timers.reached(epochStart + (peer.pathDown() && !testing() ? RETEST_INTERVAL : KEY_LIFETIME));
    }

    private void endEpoch() {
        ownKey = null;
        peerKey = null;
        candidate = null;
        rekeyRequested = false;
    }

    /** Rules 2 and 4. */
    private void chooseSendingKey(Side theirs) {
        if (candidate != null && exists(candidate.out) && testedHere() && testedThere()) {
            active = leavesForVti() ? active : candidate.out;
            blocked = false;
        } else if (testing() && channel.knows(side()) && channel.answeredPolls() >= TESTS) {
            blocked = true;
        }
        if (stopping() && channel.knows(side()) && !theirs.enforcing()) {
            active = null;
        }
    }

    /** Rule 3. */
    private void chooseEnforcing(Side theirs, Timers timers) {
        if (!theirs.committed()) {
            enforcing = false;
            enforceAt = OptionalLong.empty();
        } else if (enforceAt.isEmpty()) {
            enforceAt = OptionalLong.of(timers.after(ENFORCE_DELAY));
        } else if (timers.reached(enforceAt.getAsLong())) {
            enforcing = true;
        }
    }

    /** Rule 5. */
    private void retire(Side theirs, Timers timers) {
        if (channel.knows(side())) {
            receivingKeys()
                    .filter(key -> key.spi() != theirs.active() && key.spi() != theirs.candidate() && !isCandidate(key))
                    .forEach(key -> retired.putIfAbsent(key, timers.now + RETIRE_DELAY));
        }
    }

    private boolean keeps(EspState state, Timers timers) {
        if (state.equals(active) || isCandidate(state)) {
            return true;
        }
        // The peer sends no traffic with a key that has not passed its test.
        Long end = retired.get(state);
        return state.dst().equals(settings.self())
                && installed.usage(state).bytes() > 0
                && (end == null || !timers.reached(end));
    }

    private List<EspPolicy> policies() {
        Policies policies = new Policies(settings, address, required());
        if (active != null) {
            policies.send(active);
        }
        if (required() && (active == null || active.tunnel())) {
            policies.block();
        }
        if (enforces()) {
            policies.enforce(Outer.ALL);
        }
        if ((candidate != null && tunnel) || receivingKeys().anyMatch(EspState::tunnel)) {
            policies.receiveOnVti();
        }
        Advertisement agent = peer.agent();
        if (candidate != null && agent != null && testing()) {
            policies.test(candidate.out, agent.gossipPort());
        }
        return policies.list();
    }

    /** Tells the peer what has changed, and returns whether it sent anything. Only after {@link #reconcile} has succeeded. */
    boolean send(EspReconciler.Network network, long sequence, Timers timers) {
        Advertisement agent = peer.agent();
        if (agent == null || !peerHas(Feature.KEY_EXCHANGE)) {
            return false;
        }
        // A plain pair without keys stays silent, but it answers a peer that still has some.
        if (mode == PairMode.PLAIN
                && channel.theirs() == null
                && installed.states().isEmpty()) {
            return false;
        }
        Optional<EspMessage> message = channel.next(side(), testing(), sequence, timers);
        // The test goes first: the message makes the peer read its counters.
        if (message.isPresent() && testing() && !testedThere()) {
            network.test(agent);
        }
        message.ifPresent(due -> network.send(agent, due));
        return message.isPresent();
    }

    private Side side() {
        return new Side(
                epoch,
                ownKey == null ? EspMessage.NO_KEY : ownKey.publicKey(),
                activeSpi(),
                candidate == null ? 0 : candidate.out.spi(),
                willing(),
                tunnel,
                testedHere(),
                sendsEsp() && !stopping(),
                enforces());
    }

    /** SPI of the key that traffic is sent with, or 0. */
    int activeSpi() {
        return active == null ? 0 : active.spi();
    }

    private boolean willing() {
        return mode != PairMode.PLAIN && settings.features().contains(Feature.ENCRYPT);
    }

    /** A required pair never stops, because its peer may have heard of a change first. It would block itself. */
    private boolean stopping() {
        Side theirs = channel.theirs();
        return !required() && (!willing() || (theirs != null && !theirs.willing()) || blocked || leavesForVti());
    }

    /** A vti link drops ESP in transport mode, so that mode ends by rule 4 before either node creates the link. */
    private boolean leavesForVti() {
        return !required() && active != null && !active.tunnel() && usesVti();
    }

    private boolean required() {
        return mode == PairMode.REQUIRE;
    }

    private boolean peerHas(Feature feature) {
        return peerFeatures != null && peerFeatures.contains(feature);
    }

    private boolean enforces() {
        return enforcing || required();
    }

    private boolean usesVti() {
        return settings.features().contains(Feature.VTI) && peerHas(Feature.VTI);
    }

    private boolean sendsEsp() {
        return active != null && (!active.tunnel() || peer.onVti());
    }

    /** Whether both nodes have the candidate, and this one does not use it yet. */
    private boolean testing() {
        Side theirs = channel.theirs();
        return candidate != null
                && theirs != null
                && theirs.candidate() == candidate.in.spi()
                && !candidate.out.equals(active);
    }

    private boolean testedHere() {
        return candidate != null && installed.usage(candidate.in).bytes() > 0;
    }

    private boolean testedThere() {
        Side theirs = channel.theirs();
        return candidate != null && theirs != null && theirs.candidate() == candidate.in.spi() && theirs.tested();
    }

    private boolean isCandidate(EspState state) {
        return candidate != null && (state.equals(candidate.in) || state.equals(candidate.out));
    }

    private boolean exists(EspState state) {
        return installed.states().containsKey(state);
    }

    private Stream<EspState> receivingKeys() {
        return installed.states().keySet().stream().filter(state -> state.dst().equals(settings.self()));
    }

    /** The status after a pass. {@code failure} is the kernel's error, or empty. */
    PairStatus conclude(String failure) {
        Kind kind = failure.isEmpty() ? kind() : Kind.FAILED;
        if (kind != Kind.ENCRYPTED) {
            since = 0;
        } else if (since == 0 && active != null) {
            since = installed.usage(active).added();
        }
        String detail = switch (kind) {
            case ENCRYPTED -> mode == PairMode.PLAIN ? "the peer does not accept unencrypted packets yet" : "";
            case NEGOTIATING ->
                peer.agent() == null
                        ? "waiting for its agent"
                        : active != null && !sendsEsp()
                                ? "waiting for its routes to move to the vti link"
                                : PairStatus.EXCHANGING.detail();
            case BLOCKED ->
                "ESP does not pass " + blockedPath() + (required() ? PairStatus.NO_TRAFFIC : "")
                        + "; check that the firewalls on that path allow IP protocol 50";
            case PEER_OFF, EXPOSED -> cannotEncrypt("");
            case REFUSED -> cannotEncrypt(PairStatus.NO_TRAFFIC);
            case OFF -> PairStatus.NOT_ASKED.detail();
            case FAILED -> failure;
        };
        return new PairStatus(kind, detail, since, sendsEsp(), keys());
    }

    private Keys keys() {
        EspState sending = active == null && candidate != null ? candidate.out : active;
        if (sending == null) {
            return Keys.NONE;
        }
        Side theirs = channel.theirs();
        boolean receivesTransport =
                receivingKeys().anyMatch(key -> !key.tunnel() && (theirs == null || theirs.active() == key.spi()));
        return sending.tunnel() && !receivesTransport ? Keys.TUNNEL : Keys.TRANSPORT;
    }

    /** Every agent of this version has one of the features that express a wish. */
    private String cannotEncrypt(String consequence) {
        boolean isOld = Stream.of(Feature.PLAIN_IN_PRIVATE, Feature.PREFERS_ENCRYPTION, Feature.ENCRYPT_REQUIRED)
                .noneMatch(this::peerHas);
        return isOld
                ? "its agent does not offer ESP" + consequence + "; upgrade it"
                : "its kernel has no ESP" + consequence + "; follow 'onlink status' there";
    }

    private Kind kind() {
        Side theirs = channel.theirs();
        if (blocked) {
            return Kind.BLOCKED;
        }
        if (active != null && exists(active) && sendsEsp() && enforces() && (theirs == null || theirs.committed())) {
            return Kind.ENCRYPTED;
        }
        if (mode == PairMode.PLAIN) {
            return Kind.OFF;
        }
        if (peerFeatures != null && !peerHas(Feature.ENCRYPT)) {
            return required() ? Kind.REFUSED : Kind.PEER_OFF;
        }
        return Kind.NEGOTIATING;
    }

    private String blockedPath() {
        if (testedHere()) {
            return "from " + settings.self() + " to " + address;
        }
        return testedThere()
                ? "from " + address + " to " + settings.self()
                : "between " + settings.self() + " and " + address;
    }
}
