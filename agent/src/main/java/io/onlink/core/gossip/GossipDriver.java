package io.onlink.core.gossip;

import io.atomix.cluster.ClusterMembershipEvent;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Counts;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.Send;
import io.onlink.core.gossip.swim.SuspicionStats;
import io.onlink.core.gossip.swim.Swim;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.GossipCodec;
import io.onlink.core.gossip.wire.MalformedGossipException;
import io.onlink.core.gossip.wire.SubnetAckCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.claim.SubnetAcks;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the membership protocol {@link Swim} on a {@link GossipIo}, and tells the agent which nodes are alive.
 *
 * <p>Production and simulation use this class. Atomix's membership service sits on top of it and publishes the changes as events. Public
 * methods may be called on any thread; the rest runs on the driver's.
 */
public final class GossipDriver implements Membership {
    /** Changes within this time are reported as one, in nanoseconds. */
    private static final long BURST = TimeUnit.MILLISECONDS.toNanos(5);

    /** Least time between two reports, in nanoseconds for each member: half a second with 5,000. */
    private static final long REST = TimeUnit.MICROSECONDS.toNanos(100);

    /** Multiplies {@link #REST} while no other member is heard. */
    private static final int REST_ALONE = 20;

    private static final Logger LOG = LoggerFactory.getLogger(GossipDriver.class);

    private final GossipIo io;
    private final Listener listener;
    private final RejoinPlaces rejoinPlaces;
    private final GossipSettings settings;

    private final RandomGenerator random;
    private final Seeds seeds;
    private final MeshSearch search;
    private final Swim swim;
    private final AtomixService atomix;
    private final Hearing hearing;
    private final Confirmations confirmations;
    private final PrivateAddresses near;
    private final NatMappings mappings;

    /** Null unless this node advertises {@link Feature#DETOURS}. */
    private final @Nullable Detours detours;

    /** By boot id. */
    private final Map<Long, Integer> unansweredPings = new ConcurrentHashMap<>();

    private GossipIo.@Nullable Timer alarm;

    private Suspects suspects = new Suspects() {};
    private Advertisement advertised;
    private long revision;
    private long alarmAt;
    private long reportedVersion;
    private boolean reportedComplete;
    private boolean reporting;

    /** When the first change of the present report came in. */
    private long eventAt;

    private long reportedAt;
    private volatile boolean full;
    private volatile long overloadDelay;
    private volatile SuspicionStats suspicions = SuspicionStats.NONE;
    private volatile MembershipSnapshot last = MembershipSnapshot.NONE;

    /**
     * A node that has not joined yet.
     *
     * @param rejoinStore addresses that outlive a restart
     * @param random unpredictable in production, seeded in the simulation
     */
    public GossipDriver(
            GossipSettings settings, GossipIo io, RejoinStore rejoinStore, Listener listener, RandomGenerator random) {
        Contact self = settings.advertised();
        this.io = io;
        this.listener = listener;

        this.settings = settings;
        this.seeds = new Seeds(settings.seeds(), settings.endpoint(), self.ip(), InetAddress::getAllByName);
        Bytes token = settings.keys().map(RunKeys::leaveToken).orElseGet(() -> RunKeys.newToken(random));
        this.advertised = settings.self();
        this.swim = new Swim(io.now(), self, signed(advertised), token, random);
        this.near = new PrivateAddresses(settings.site());
        this.mappings = new NatMappings(advertised, near, this::runOf, io::now);
        this.rejoinPlaces = new RejoinPlaces(swim, rejoinStore, mappings);
        this.confirmations = new Confirmations(io, settings.site(), mappings::source, random, listener::confirmed);
        this.search = new MeshSearch(io, swim, seeds, rejoinPlaces, near, this::step, this::report);
        this.random = random;
        this.hearing = new Hearing(io::now, swim::responseTimeout);
        this.detours = advertised.features().contains(Feature.DETOURS)
                ? new Detours(io::now, new DetourMembers(), random)
                : null;
        this.atomix = new AtomixService(self, this::changed);
        this.reportedVersion = swim.version();
        this.eventAt = io.now();
        this.reportedAt = io.now();
    }

    @Override
    public void start() throws MembershipException {
        io.open(new Inbox());
        io.execute(() -> {
            io.callsBack(mappings::callsBack);
            settings.remembered().forEach(mappings::learn);
            search.start(settings.remembered(), random);
            if (advertised.isBehindSharedNat()) {
                keepMappings();
            }
        });
    }

    private void keepMappings() {
        mappings.nextRound().forEach(this::keepAlive);
        var unused = io.schedule(this::keepMappings, mappings.untilNextRound(overloadDelay));
    }

    private void keepAlive(Advertisement member) {
        tell(member, new Message.Ping(0, List.of()));
    }

    /** The advertisement of a present member. A path through shared NAT cannot wait for the next {@link #update}. */
    private Optional<Advertisement> runOf(long boot) {
        return atomix.advertisement(boot)
                .or(() -> Optional.ofNullable(swim.member(boot))
                        .filter(member -> advertised.isBehindSharedNat()
                                || Placeholder.RANGE.contains(member.contact().ip()))
                        .map(member -> GossipMember.of(member, null, mappings::learn).advertisement));
    }

    /** What comes straight from other members. */
    private final class Inbox implements GossipIo.Receiver {
        @Override
        public void message(Contact from, Message message) {
            heard(from);
            hearing.heard(from);
            unansweredPings.remove(from.boot());
            listener.heard(from.ip(), from.boot());
            if (message instanceof Message.Ack ack) {
                confirmations.receive(ack);
            }
            receive(from, message);
        }

        @Override
        public boolean detour(Contact from, byte[] payload) {
            hearing.heard(from);
            return detours == null || detours.receive(from, payload);
        }

        @Override
        public void heard(Contact from) {
            mappings.heard(from);
            if (detours != null) {
                detours.heard(from);
            }
        }
    }

    private void receive(Contact from, Message message) {
        swim.counts().received(message.kind());
        step(now -> swim.receive(now, from, message));
    }

    /** A message that a helper has passed on proves nothing about its sender's address or mesh key, so only SWIM gets it. */
    private final class DetourMembers implements Detours.Members {
        private final GossipCodec codec =
                new GossipCodec(settings.endpoint().ip().isLoopback());

        @Override
        public @Nullable Contact helper(long boot) {
            return runOf(boot)
                    .filter(run -> run.features().contains(Feature.DETOURS))
                    .flatMap(run -> addressOf(boot))
                    .flatMap(mappings::of)
                    .orElse(null);
        }

        @Override
        public long any(RandomGenerator draw) {
            List<Advertisement> alive = last.alive();
            return alive.isEmpty() ? 0 : alive.get(draw.nextInt(alive.size())).boot();
        }

        @Override
        public void send(Contact to, byte[] frame) {
            io.send(to, FrameType.DETOUR, frame);
        }

        @Override
        public boolean deliver(Contact from, FrameType type, byte[] payload) {
            if (!from.ip().isUnicast() && !settings.endpoint().ip().isLoopback()) {
                return false;
            }
            if (type != FrameType.MEMBERSHIP) {
                return io.deliver(from, type, payload);
            }
            try {
                receive(from, codec.decode(payload));
                return true;
            } catch (MalformedGossipException e) {
                return false;
            }
        }
    }

    private void step(LongConsumer input) {
        try {
            input.accept(io.now());
            overloadDelay = swim.overloadDelay();
            io.overloaded(overloadDelay);
            for (Send send : swim.drain()) {
                if (!hearing.hearsNobody() || !isAboutOthers(send.message())) {
                    sendGossip(send.to(), send.message());
                }
            }
        } finally {
            // The protocol continues after a message that it failed to handle.
            afterStep();
        }
    }

    private void sendGossip(Contact to, Message message) {
        Optional<Contact> place = mappings.of(to);
        swim.counts()
                .sent(
                        message.kind(),
                        place.map(direct -> io.send(direct, message)).orElse(0));
        detour(
                to,
                place.isPresent(),
                FrameType.MEMBERSHIP,
                () -> GossipCodec.encode(message),
                message instanceof Message.Ping ? Attempt.FIRST : Attempt.REPLY);
    }

    private void detour(Contact to, boolean sentDirectly, FrameType type, Supplier<byte[]> payload, Attempt attempt) {
        if (detours != null && sentDirectly) {
            detours.sent(to, type, payload, attempt);
        } else if (detours != null) {
            detours.sendWithoutPath(to, type, payload, attempt, mappings.helpers());
        }
    }

    /** A host that is cut off has only wrong news about others, and each receiver would need a handshake. */
    private boolean isAboutOthers(Message message) {
        return message instanceof Message.News news
                && news.news().stream()
                        .noneMatch(
                                member -> member.boot() == settings.endpoint().boot());
    }

    private void afterStep() {
        suspicions = swim.suspicionStats();
        setAlarm();
        if (!reporting && (swim.version() != reportedVersion || swim.complete() != reportedComplete)) {
            reporting = true;
            eventAt = io.now();
            var unused = io.schedule(this::update, BURST);
        }
    }

    private void setAlarm() {
        long deadline = swim.deadline();
        if (alarm != null && deadline == alarmAt) {
            return;
        }
        if (alarm != null) {
            alarm.cancel();
            alarm = null;
        }
        if (deadline != Long.MAX_VALUE) {
            alarmAt = deadline;
            alarm = io.schedule(
                    () -> {
                        alarm = null;
                        step(swim::tick);
                    },
                    Math.max(0, deadline - io.now()));
        }
    }

    /** Hands the members to Atomix's service and reports them. */
    private void update() {
        // An overloaded host collects changes for longer, because each report causes a pass.
        long collecting = eventAt + 2 * overloadDelay - io.now();
        long wait = Math.max(swim.settling(io.now()), Math.min(collecting, TimeUnit.SECONDS.toNanos(1)));
        long rest = REST * last.alive().size();
        // A host that is cut off loses members all the time, and by default keeps their routes.
        long rested = reportedAt + (hearing.hearsNobody() ? REST_ALONE : 1) * rest - io.now();
        wait = Math.max(wait, Math.min(rested, rest));
        if (wait > 0) {
            var unused = io.schedule(this::update, wait);
            return;
        }
        reporting = false;
        reportedVersion = swim.version();
        reportedComplete = swim.complete();
        atomix.update(swim.members(), mappings::learn);
        unansweredPings.keySet().removeIf(boot -> swim.member(boot) == null);
        full = swim.isFull();
        report();
        reportedAt = io.now();
    }

    /** Under overload most suspicions are wrong, so they are not passed on. */
    private void changed(ClusterMembershipEvent event) {
        if (event.type() == ClusterMembershipEvent.Type.MEMBER_ADDED) {
            suspects.memberAppeared();
        } else if (event.type() == ClusterMembershipEvent.Type.MEMBER_REMOVED
                && event.subject() instanceof GossipMember member
                && member.advertisement != null
                && member.advertisement.isEphemeral()) {
            rejoinPlaces.lostEphemeral(member.held.contact());
        } else if (event.type() == ClusterMembershipEvent.Type.REACHABILITY_CHANGED
                && event.subject() instanceof GossipMember member
                && member.advertisement != null) {
            if (member.isReachable()) {
                suspects.refuted(near.of(member.held.contact()));
            } else if (swim.overloadDelay() == 0) {
                suspects.suspected(member.advertisement);
            }
        }
    }

    private void report() {
        rejoinPlaces.keep(hearing.hearsNobody() || swim.members().isEmpty());
        boolean alone = search.update();
        MembershipSnapshot now = SnapshotBuilder.of(
                atomix.members(),
                swim.departed().stream()
                        .collect(Collectors.toMap(
                                boot -> boot,
                                boot -> HexFormat.of()
                                        .formatHex(swim.leaveToken(boot).toArray()))),
                last.complete() || swim.complete() || alone,
                last.alive());
        if (!now.equals(last)) {
            last = now;
            mappings.update(now.alive()).forEach(this::keepAlive);
            listener.gossip(now, eventAt);
        }
    }

    @Override
    public void advertise(Advertisement self) {
        io.execute(() -> {
            if (!self.equals(advertised)) {
                advertised = self;
                revision++;
                step(now -> swim.advertise(now, signed(self)));
            }
        });
    }

    private Bytes signed(Advertisement self) {
        RunKeys keys = settings.keys().orElse(null);
        if (keys == null) {
            return Bytes.of(io.encode(self));
        }
        Ipv4 listens = settings.endpoint().ip();
        Identity identity =
                new Identity(keys.node().key(), revision, listens.equals(self.nodeIp()) ? Ipv4.ANY : listens);
        return Bytes.of(AdvertisementCodec.sign(io.encode(self.identified(identity)), keys.node()));
    }

    @Override
    public void confirm(Advertisement claim, Advertisement known) {
        io.execute(() -> confirmations.ask(claim, known));
    }

    @Override
    public void acknowledge(Advertisement chooser) {
        byte[] subnet = SubnetAckCodec.encode(chooser.reservations().wanted().orElseThrow());
        sendDirectly(chooser, FrameType.SUBNET_ACK, subnet);
    }

    @Override
    public void object(SubnetAcks.Conflict conflict) {
        io.execute(() -> Optional.ofNullable(swim.member(conflict.winner().boot()))
                .ifPresent(winner -> tell(conflict.chooser(), new Message.News(List.of(winner)))));
    }

    /** Sets who learns of suspects. Call it before {@link #start}. */
    public void onSuspects(Suspects observer) {
        suspects = observer;
    }

    public Hearing hearing() {
        return hearing;
    }

    @Override
    public void ping(Advertisement peer) {
        unansweredPings.merge(peer.boot(), 1, Integer::sum);
        io.execute(() -> mappings.signed(peer).ifPresent(place -> io.send(place, new Message.Ping(0, List.of()))));
    }

    /** See {@code Messenger.send}. */
    public void send(long boot, FrameType type, byte[] payload, Attempt attempt) {
        io.execute(() -> addressOf(boot).ifPresent(to -> {
            Optional<Contact> place = mappings.of(to);
            place.ifPresent(direct -> io.send(direct, type, payload));
            detour(to, place.isPresent(), type, () -> payload, attempt);
        }));
    }

    /** See {@code Messenger.sendDirectly}. */
    public void sendDirectly(Advertisement peer, FrameType type, byte[] payload) {
        io.execute(() -> mappings.signed(peer)
                .ifPresentOrElse(
                        place -> io.send(place, type, payload),
                        () -> detour(signedAddress(peer), false, type, () -> payload, Attempt.REPLY)));
    }

    private void tell(Advertisement peer, Message message) {
        mappings.signed(peer)
                .ifPresentOrElse(
                        place -> io.send(place, message),
                        () -> detour(
                                signedAddress(peer),
                                false,
                                FrameType.MEMBERSHIP,
                                () -> GossipCodec.encode(message),
                                Attempt.REPLY));
    }

    @Override
    public Optional<Ipv4> sourceOf(long boot) {
        return mappings.source(boot).map(Contact::ip);
    }

    /** The gossip address in a member's advertisement, which no other member can change. */
    private static Contact signedAddress(Advertisement peer) {
        return new Contact(peer.gossipIp(), peer.gossipPort(), peer.boot());
    }

    /** The public gossip address in a member's record. Records have no signature, so another member can change this address. */
    private Optional<Contact> addressOf(long boot) {
        return Optional.ofNullable(swim.member(boot)).map(Member::contact);
    }

    @Override
    public int unansweredPings(Advertisement peer) {
        return unansweredPings.getOrDefault(peer.boot(), 0);
    }

    @Override
    public Set<Ipv4> seeds() {
        return seeds.addresses();
    }

    @Override
    public long overloadDelay() {
        return overloadDelay;
    }

    /** The addresses of the seeds that are DNS names, as they were last resolved. */
    public Set<Ipv4> namedSeeds() {
        return seeds.named();
    }

    /** Keeps this node from starting a mesh of its own before {@link #discovered}. Call it before {@link #start}. */
    public void awaitDiscovery() {
        seeds.awaitDiscovery();
    }

    @Override
    public void discovered(Set<Ipv4> addresses) {
        io.execute(() -> {
            seeds.discovered(addresses);
            search.seedsChanged();
        });
    }

    @Override
    public List<Advertisement> alive() {
        return last.alive();
    }

    @Override
    public List<Contact> places() {
        return search.places();
    }

    @Override
    public boolean isOnlySeed() {
        return seeds.onlySelf();
    }

    @Override
    public boolean isAlone() {
        return last.alive().isEmpty();
    }

    @Override
    public boolean hasJoined() {
        MembershipSnapshot now = last;
        return now.complete() || !now.alive().isEmpty();
    }

    /** Whether gossip ignores new members, because it has no room for them. */
    public boolean isFull() {
        return full;
    }

    /** What the protocol counts. */
    public Counts counts() {
        return swim.counts();
    }

    /** What other nodes were suspected of. */
    public SuspicionStats suspicions() {
        return suspicions;
    }

    @Override
    public void leave() {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        io.execute(() -> {
            step(swim::leave);
            // Runs after the datagrams that the step has queued.
            io.execute(() -> sent.complete(null));
        });
        try {
            sent.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("could not announce to every peer within 1 s that this node leaves");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        seeds.close();
        io.close();
    }
}
