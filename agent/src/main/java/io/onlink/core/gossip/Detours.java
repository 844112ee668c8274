package io.onlink.core.gossip;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends gossip through a third member, the helper, where the direct path is broken. So a member stays alive everywhere
 * if every other member reaches it directly or through one helper. Only the gossip thread uses this class.
 *
 * <p>Every frame also goes directly, if a direct path exists. A request that is repeated for lack of an answer goes
 * through some helpers too. Both ends then keep using the helper that worked, for {@link #LIFETIME}. A detour frame is:
 *
 * <pre>
 * flags (1) | type of the frame (1) | boot id (8) | address (4) | port (2) | its payload
 * </pre>
 *
 * Boot id, address and port name the receiver on the way to the helper, and the sender on the way from it.
 *
 * <p>A node that does not hear the other end at all expects more broken paths. So it also uses that helper for all
 * members that it has not heard lately.
 */
public final class Detours {
    static final long PATIENCE = Attempt.PATIENCE.toNanos();

    /** The nanoseconds after which this class forgets that a member was heard directly, or that it owes an answer. */
    private static final long FORGOTTEN = TimeUnit.SECONDS.toNanos(12);

    static final long LIFETIME = TimeUnit.SECONDS.toNanos(30);

    private static final int HEADER_BYTES = 16;

    /** A flag in a detour frame's header: the helper has passed the frame on, so it is at its final receiver. */
    private static final int PASSED_ON = 1;

    /** A flag in a detour frame's header: the sender has no working direct path, so answers should use the helper. */
    private static final int NEEDED = 2;

    /** How many of the members that were last heard directly are remembered as possible helpers. */
    private static final int MAX_DIRECT = 16;

    private static final int MAX_KNOWN = 1024;

    /** The frame types that may take a detour, because their meaning does not depend on their source address. */
    private static final Set<FrameType> PASSABLE = EnumSet.of(
            FrameType.MEMBERSHIP,
            FrameType.REQUEST,
            FrameType.REPLY,
            FrameType.ORDER,
            FrameType.RECEIPT,
            FrameType.FALLBACK);

    /** The frame types that take a detour only if no direct path exists. */
    private static final Set<FrameType> WITHOUT_PATH = EnumSet.of(FrameType.SUBNET_ACK, FrameType.UNANSWERED);

    /** A helper that has passed on a frame within this many nanoseconds is probably still alive, and is used again. */
    private static final long RECENT = TimeUnit.SECONDS.toNanos(2);

    private final LongSupplier clock;
    private final RandomGenerator random;
    private final Members members;

    /** When each possible helper was last heard directly, in nanoseconds, by boot id. The latest entry is last. */
    private final Map<Long, Long> direct = new LinkedHashMap<>();

    /** When the first unanswered request went to each member, in nanoseconds, by boot id. Long waits start detours. */
    private final Map<Long, Long> waitingSince = new LinkedHashMap<>();

    /** For each member's boot id, the helper that last passed on a frame from it. This node answers the same way. */
    private final Map<Long, Detour> known = new LinkedHashMap<>();

    /** The last detour from a member that is not heard directly. Its helper serves members that have none yet. */
    private @Nullable Detour latest;

    private record Detour(long member, long helper, long at) {}

    /** Lets {@link Detours} look up members, send frames, and deliver the frames that arrive. */
    public interface Members {
        /**
         * Returns where to send detour frames for the member with this boot id; null if it has no direct path or
         * supports no detours.
         */
        @Nullable
        Contact helper(long boot);

        /** Returns the boot id of a random live member, to try as a helper, or 0 if there is none. */
        long any(RandomGenerator random);

        /** Sends {@code frame} straight to the address {@code to}, as the payload of a {@link FrameType#DETOUR}. */
        void send(Contact to, byte[] frame);

        /**
         * Handles a frame for this node that a helper passed on from {@code from}. Returns false if it is malformed.
         */
        boolean deliver(Contact from, FrameType type, byte[] payload);
    }

    public Detours(LongSupplier clock, Members members, RandomGenerator random) {
        this.clock = clock;
        this.members = members;
        this.random = random;
    }

    /** Notes that a frame has come straight from this member, so the direct path from it works. */
    void heard(Contact from) {
        waitingSince.remove(from.boot());
        latest = latest != null && latest.member == from.boot() ? null : latest;
        if (members.helper(from.boot()) != null) {
            direct.remove(from.boot());
            direct.put(from.boot(), clock.getAsLong());
            trim(direct.keySet(), MAX_DIRECT);
        }
    }

    /** Called after a frame was sent directly. Sends copies through helpers if the direct path may be broken. */
    void sent(Contact to, FrameType type, Supplier<byte[]> payload, Attempt attempt) {
        if (to.boot() == 0 || !PASSABLE.contains(type)) {
            return;
        }
        boolean needed = isUnanswered(to.boot(), attempt);
        send(needed ? toTry(to.boot()) : inUse(to.boot()), needed ? NEEDED : 0, to, type, payload);
    }

    /**
     * Sends a frame to a member to which no direct path exists. Uses one helper, or up to three if an answer is
     * overdue.
     *
     * @param candidates the boot ids of the members that reach both this node and {@code to}, the best first
     */
    void sendWithoutPath(Contact to, FrameType type, Supplier<byte[]> payload, Attempt attempt, List<Long> candidates) {
        if (to.boot() == 0 || candidates.isEmpty() || !mayPass(type)) {
            return;
        }
        Detour last = known.get(to.boot());
        Set<Long> helpers = new LinkedHashSet<>();
        helpers.add(
                last != null && clock.getAsLong() - last.at < RECENT && candidates.contains(last.helper)
                        ? last.helper
                        : candidates.get(0));
        if (isUnanswered(to.boot(), attempt)) {
            List<Long> others =
                    candidates.stream().filter(one -> !helpers.contains(one)).toList();
            if (!others.isEmpty()) {
                Collections.addAll(helpers, others.get(0), others.get(random.nextInt(others.size())));
            }
        }
        send(helpers, NEEDED, to, type, payload);
    }

    private static boolean mayPass(FrameType type) {
        return PASSABLE.contains(type) || WITHOUT_PATH.contains(type);
    }

    /**
     * Returns whether the frame being sent is a repeated request, or a request to a member whose answer is overdue. For
     * a request, it also starts the wait in {@link #waitingSince}.
     */
    private boolean isUnanswered(long boot, Attempt attempt) {
        long now = clock.getAsLong();
        boolean question = attempt != Attempt.REPLY;
        if (question && now - waitingSince.getOrDefault(boot, now - FORGOTTEN) >= FORGOTTEN) {
            waitingSince.put(boot, now);
            trim(waitingSince.keySet(), MAX_KNOWN);
        }
        // Over a one-way path the member is heard all the time, so only a repeat shows that it gets no requests.
        return attempt == Attempt.REPEAT || (question && isOverdue(boot));
    }

    private void send(Set<Long> helpers, int flags, Contact to, FrameType type, Supplier<byte[]> payload) {
        byte[] frame = null;
        for (long helper : helpers) {
            Contact place = helper == to.boot() ? null : members.helper(helper);
            if (place != null) {
                frame = frame != null ? frame : wrap(flags, type, to, payload.get());
                members.send(place, frame);
            }
        }
    }

    private boolean isOverdue(long boot) {
        long now = clock.getAsLong();
        long waited = now - waitingSince.getOrDefault(boot, now);
        return waited >= PATIENCE && waited < FORGOTTEN;
    }

    /**
     * Returns the boot id of the helper that gets a copy of each frame for the member {@code boot}, or an empty set. A
     * member that has no helper and is not heard directly gets the helper of {@link #latest}. Its path may be broken
     * too, and most frames are never repeated.
     */
    private Set<Long> inUse(long boot) {
        Detour detour = known.get(boot);
        detour = isFresh(detour) || direct.containsKey(boot) ? detour : latest;
        return detour != null && isFresh(detour) ? Set.of(detour.helper) : Set.of();
    }

    private boolean isFresh(@Nullable Detour detour) {
        return detour != null && clock.getAsLong() - detour.at < LIFETIME;
    }

    /**
     * Returns the boot ids of the helpers to try for a member that does not answer: the last helper that worked, a
     * member that this node hears directly, and a random member.
     */
    private Set<Long> toTry(long boot) {
        Set<Long> helpers = new LinkedHashSet<>();
        Optional.ofNullable(known.getOrDefault(boot, latest)).ifPresent(detour -> helpers.add(detour.helper));
        List<Long> heard = direct.keySet().stream()
                .filter(one -> one != boot && !helpers.contains(one) && members.helper(one) != null)
                .toList();
        if (!heard.isEmpty()) {
            helpers.add(heard.get(random.nextInt(heard.size())));
        }
        helpers.add(members.any(random));
        return helpers;
    }

    /** Handles a detour frame: passes it on as its helper, or delivers it here. Returns false if it is malformed. */
    public boolean receive(Contact from, byte[] frame) {
        if (frame.length < HEADER_BYTES) {
            return false;
        }
        ByteBuffer in = ByteBuffer.wrap(frame);
        int flags = in.get();
        FrameType type = FrameType.ofCode(in.get());
        long boot = in.getLong();
        Contact other = new Contact(new Ipv4(in.getInt()), Short.toUnsignedInt(in.getShort()), boot);
        if (type == null || !mayPass(type) || boot == 0 || boot == from.boot() || other.port() == 0) {
            return false;
        }
        byte[] payload = Arrays.copyOfRange(frame, HEADER_BYTES, frame.length);
        if ((flags & PASSED_ON) == 0) {
            Contact sender = members.helper(from.boot());
            Contact receiver = members.helper(boot);
            if (sender != null && receiver != null) {
                members.send(receiver, wrap(PASSED_ON | (flags & NEEDED), type, sender, payload));
            }
            return true;
        }
        if ((flags & NEEDED) != 0 || isOverdue(boot)) {
            long now = clock.getAsLong();
            Detour detour = new Detour(boot, from.boot(), now);
            latest = now - direct.getOrDefault(boot, now - FORGOTTEN) < FORGOTTEN ? latest : detour;
            known.remove(boot);
            known.put(boot, detour);
            trim(known.keySet(), MAX_KNOWN);
        }
        waitingSince.remove(boot);
        return members.deliver(other, type, payload);
    }

    private static byte[] wrap(int flags, FrameType type, Contact other, byte[] payload) {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .put((byte) flags)
                .put((byte) type.code)
                .putLong(other.boot())
                .putInt(other.ip().bits())
                .putShort((short) other.port())
                .put(payload)
                .array();
    }

    private static void trim(Set<?> oldestFirst, int most) {
        if (oldestFirst.size() > most) {
            oldestFirst.remove(oldestFirst.iterator().next());
        }
    }
}
