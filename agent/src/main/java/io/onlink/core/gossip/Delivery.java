package io.onlink.core.gossip;

import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.GossipCodec;
import io.onlink.core.gossip.wire.MalformedGossipException;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to other members, and receives their messages. It asks {@link NatMappings} for the direct path, and
 * adds a {@link Detours detour} if there is none or if it seems to be broken.
 *
 * <p>Gossip has two addresses for each member. The address in the member's record has no signature, so another member
 * can change it. The address in the member's advertisement is signed.
 *
 * <p>Public methods may be called on any thread. The other methods run on the gossip thread.
 */
public final class Delivery {
    private final GossipIo io;
    private final GossipSettings settings;
    private final Gossip gossip;
    private final Hearing hearing;

    final NatMappings nat;

    /** Sends and forwards frames through helpers. Null unless this node advertises {@link Feature#DETOURS}. */
    private final @Nullable Detours detours;

    /** The part of {@link GossipDriver} that looks up members and handles the received messages. */
    interface Gossip {
        /** Returns the record of the member with this boot id, or null if gossip has no such member at present. */
        @Nullable
        Member member(long boot);

        /** Returns the advertisement that the last membership snapshot has for the member with this boot id. */
        Optional<Advertisement> reported(long boot);

        List<Advertisement> alive();

        /** Returns the nanoseconds by which overload delays gossip; see {@link Membership#overloadDelay}. */
        long overloadDelay();

        /** Handles a SWIM message that has come straight from its sender, without a helper. */
        void direct(Contact from, Message message);

        /** Handles a SWIM message that a helper passed on. It proves nothing about the sender's address or mesh key. */
        void forwarded(Contact from, Message message);

        /** Notes that {@code from} has asked again for a session, because this node's answer was lost or late. */
        default void waiting(Contact from) {}
    }

    /**
     * The member to which a frame is sent, and the paths that the frame may take.
     *
     * @param direct the address for packets to the member; empty if there is no direct path
     * @param copies whether helpers may get copies of a frame that goes directly
     */
    private record To(Contact member, Optional<Contact> direct, boolean copies) {}

    Delivery(GossipSettings settings, GossipIo io, Gossip gossip, Hearing hearing, RandomGenerator random) {
        this.io = io;
        this.settings = settings;
        this.gossip = gossip;
        this.hearing = hearing;
        this.nat = new NatMappings(settings.self(), this::runOf, io::now);
        this.detours = settings.self().features().contains(Feature.DETOURS)
                ? new Detours(io::now, new Helpers(), random)
                : null;
    }

    /** Opens the gossip sockets. Then runs {@code join}, which contacts the seeds, on the gossip thread. */
    void start(Runnable join) throws MembershipException {
        io.open(new Inbox());
        io.execute(() -> {
            io.callsBack(nat::callsBack);
            settings.remembered().forEach(nat::learn);
            join.run();
            nat.start(io, member -> tell(member, new Message.Ping(0, List.of())), gossip::overloadDelay);
        });
    }

    /** Sends a SWIM message to a member, also through helpers if needed. Returns the number of bytes sent directly. */
    int gossip(Contact member, Message message) {
        return send(recorded(member), message, message instanceof Message.Ping ? Attempt.FIRST : Attempt.REPLY);
    }

    /** Sends a SWIM message to the address that the member has signed in its advertisement. */
    void tell(Advertisement advert, Message message) {
        send(signed(advert), message, Attempt.REPLY);
    }

    /** Sends a ping to the address that the member has signed in its advertisement, never through a helper. */
    void ping(Advertisement advert) {
        nat.signed(advert).ifPresent(place -> io.send(place, new Message.Ping(0, List.of())));
    }

    /**
     * Sends a frame to the member with this boot id; does nothing if there is no such member. {@code attempt} says
     * whether the frame is a first request, a repeat or a reply. A repeat also goes through helpers.
     */
    public void send(long boot, FrameType type, byte[] payload, Attempt attempt) {
        io.execute(() -> addressOf(boot).ifPresent(member -> send(recorded(member), type, payload, attempt)));
    }

    /** Sends a frame to the address in {@code advert}. A helper is the last resort, if no direct path exists. */
    public void sendDirectly(Advertisement advert, FrameType type, byte[] payload) {
        io.execute(() -> send(signed(advert), type, payload, Attempt.REPLY));
    }

    private To recorded(Contact member) {
        return new To(member, nat.of(member), true);
    }

    private To signed(Advertisement advert) {
        return new To(new Contact(advert.gossipIp(), advert.gossipPort(), advert.boot()), nat.signed(advert), false);
    }

    private int send(To to, Message message, Attempt attempt) {
        return choose(
                to, FrameType.MEMBERSHIP, () -> GossipCodec.encode(message), attempt, place -> io.send(place, message));
    }

    private void send(To to, FrameType type, byte[] payload, Attempt attempt) {
        choose(to, type, () -> payload, attempt, place -> {
            io.send(place, type, payload);
            return payload.length;
        });
    }

    /** Sends a frame by the function {@code directly}, by a detour, or both. Returns the bytes sent directly. */
    private int choose(
            To to, FrameType type, Supplier<byte[]> payload, Attempt attempt, ToIntFunction<Contact> directly) {
        int bytes = to.direct.map(directly::applyAsInt).orElse(0);
        if (detours != null && to.direct.isEmpty()) {
            detours.sendWithoutPath(to.member, type, payload, attempt, nat.helpers());
        } else if (detours != null && to.copies) {
            detours.sent(to.member, type, payload, attempt);
        }
        return bytes;
    }

    /** Returns the public gossip address of the member with this boot id, or nothing if there is no such member. */
    private Optional<Contact> addressOf(long boot) {
        return Optional.ofNullable(gossip.member(boot)).map(Member::contact);
    }

    /**
     * Returns the advertisement of the member with this boot id, from the last membership snapshot. If the member has
     * joined since, decodes its advertisement now, but only if {@link NatMappings} needs it to find a path.
     */
    private Optional<Advertisement> runOf(long boot) {
        return gossip.reported(boot)
                .or(() -> Optional.ofNullable(gossip.member(boot))
                        .filter(member -> nat.needsAdvertisement(member.contact()))
                        .map(member -> GossipMember.of(member, null, nat::learn).advertisement));
    }

    /** Receives the frames that come straight from other members, and notes that their senders were heard. */
    private final class Inbox implements GossipIo.Receiver {
        @Override
        public void message(Contact from, Message message) {
            heard(from);
            hearing.heard(from);
            gossip.direct(from, message);
        }

        @Override
        public boolean detour(Contact from, byte[] payload) {
            hearing.heard(from);
            return detours == null || detours.receive(from, payload);
        }

        @Override
        public void waiting(Contact from) {
            gossip.waiting(from);
        }

        @Override
        public void heard(Contact from) {
            nat.heard(from);
            if (detours != null) {
                detours.heard(from);
            }
        }
    }

    private final class Helpers implements Detours.Members {
        private final GossipCodec codec =
                new GossipCodec(settings.endpoint().ip().isLoopback());

        @Override
        public @Nullable Contact helper(long boot) {
            return runOf(boot)
                    .filter(advert -> advert.features().contains(Feature.DETOURS))
                    .flatMap(advert -> addressOf(boot))
                    .flatMap(nat::of)
                    .orElse(null);
        }

        @Override
        public long any(RandomGenerator draw) {
            List<Advertisement> alive = gossip.alive();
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
                gossip.forwarded(from, codec.decode(payload));
                return true;
            } catch (MalformedGossipException e) {
                return false;
            }
        }
    }
}
