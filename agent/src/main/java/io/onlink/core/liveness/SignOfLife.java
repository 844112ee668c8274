package io.onlink.core.liveness;

import static io.onlink.core.mesh.member.LivenessTiming.APART_MILLIS;
import static io.onlink.core.mesh.member.LivenessTiming.BEFORE_TCP_NANOS;
import static io.onlink.core.mesh.member.LivenessTiming.BEHIND_NAT;
import static io.onlink.core.mesh.member.LivenessTiming.HEARD_MILLIS;
import static io.onlink.core.mesh.member.LivenessTiming.LATE_MILLIS;
import static io.onlink.core.mesh.member.LivenessTiming.LEAST_MILLIS;
import static io.onlink.core.mesh.member.LivenessTiming.MOST_MILLIS;
import static io.onlink.core.mesh.member.LivenessTiming.PERIOD;

import io.onlink.base.thread.FatalErrors;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.Hearing;
import io.onlink.core.gossip.Suspects;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.member.Reachability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends liveness probes to the hosts of silent peers, on the underlay and through the tunnel at once. It runs on the
 * gossip thread. One probe of one host is a {@link Question}.
 *
 * <p>A probe begins as soon as gossip suspects a peer, so the result is ready when gossip declares the peer dead. Each
 * result is used only once, because earlier silence means nothing after a network fault has ended.
 *
 * <p>A probe measures its timeout by counting timer ticks, and each tick schedules the next one. So an agent that lacks
 * CPU still sends all its packets, and reads the answers, before it concludes that a host does not answer.
 */
public final class SignOfLife implements Suspects {

    /** A host that answers a liveness probe later than this is slow. For a minute, its probes may wait longer. */
    private static final int SLOW_MILLIS = LATE_MILLIS / 2;

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The answer times of at most this many hosts that were slow in a liveness probe are kept, the newest ones. */
    static final int MAX_SLOW = 1024;

    /** The result "no answer" for a suspect is kept this long, for use if gossip declares the suspect dead. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A longer gap between a probe's timer ticks means this process was paused. The probe then proves nothing. */
    private static final long FROZEN_NANOS = TimeUnit.MILLISECONDS.toNanos(MOST_MILLIS);

    /** At most this many liveness probes are started in advance, for peers that gossip only suspects so far. */
    static final int MAX_EARLY = 64;

    private record Slow(long at, long millis) {}

    private final GossipIo io;
    private final Hearing hearing;
    private final TunnelQuestions throughTunnel;

    private final Map<Contact, Question> early = new HashMap<>();
    private final Map<Contact, Question> asked = new HashMap<>();
    private final Map<Contact, Slow> slow = new LinkedHashMap<>();

    public SignOfLife(GossipIo io, Hearing hearing, TunnelQuestions throughTunnel) {
        this.io = io;
        this.hearing = hearing;
        this.throughTunnel = throughTunnel;
    }

    /**
     * Starts a liveness probe of the peer's host, or reuses one that has already begun. Any thread may call this.
     *
     * @param result gets the result on the gossip thread, and replaces the callback of an earlier call for this host.
     *     If the answer is overdue, it may get {@link Reachability#LATE} before the final result
     */
    public void ask(Advertisement advert, Consumer<Reachability> result) {
        io.execute(() -> {
            tidy();
            Contact place = place(advert);
            Question begun = early.remove(place);
            Question open = asked.remove(place);
            if (open != null && (begun != null || open.outdated || !open.advert.equals(advert))) {
                open.cancel();
                open = null;
            }
            Question question = begun != null ? begun : open != null ? open : new Question(advert);
            asked.put(place, question);
            question.await(result);
        });
    }

    private final class Question {
        final Advertisement advert;
        final Contact place;
        private final long began = io.now();
        private final CompletableFuture<GossipIo.Answer> underlay;
        private final CompletableFuture<GossipIo.Answer> other;
        private final List<CompletableFuture<Boolean>> tunnel = new ArrayList<>(1);

        /**
         * Whether the peer is relayed or has a placeholder. Its traffic does not go straight to its node IP then, so an
         * answer from that address does not count.
         */
        private final boolean relayed;

        /** Gets the probe's result. Null for a suspect's probe until {@link SignOfLife#ask} requests that result. */
        private @Nullable Consumer<Reachability> listener;

        @Nullable
        Reachability result;

        /**
         * Whether gossip has found a lost member since this probe began, so that a network fault may have ended. {@link
         * SignOfLife#ask} then starts a new probe instead of reusing this one.
         */
        boolean outdated;

        long steppedAt = began;
        private int waitedMillis;
        private boolean over;
        private boolean heardAnother;
        private boolean onUnderlay;
        private boolean notSent;
        private boolean late;

        Question(Advertisement advert) {
            this.advert = advert;
            this.place = place(advert);
            this.relayed = throughTunnel.isRelayed(advert) || advert.hasPlaceholder();
            // A host without subnets has no routes to lose, so one attempt is enough, and it needs no witness.
            boolean routeless = advert.subnets().isEmpty();
            this.underlay = advert.hasPlaceholder()
                    ? new CompletableFuture<>()
                    : routeless ? io.connectOnce(place, this::answered) : io.connect(place, this::answered);
            this.other = routeless ? new CompletableFuture<>() : askAnother();
            askTunnel();
            FatalErrors.onResult(underlay, this::underlay);
            scheduleStep();
        }

        void await(Consumer<Reachability> to) {
            listener = to;
            if (result != null) {
                report(result);
            } else {
                judge();
            }
        }

        private void askTunnel() {
            if (!advert.subnets().isEmpty()) {
                CompletableFuture<Boolean> answer = askThroughTunnel(advert);
                tunnel.add(answer);
                FatalErrors.onResult(answer, answered -> {
                    if (answered) {
                        io.execute(() -> end(Reachability.TUNNEL));
                    }
                });
            }
        }

        /**
         * Probes a second host, the one that gossip has heard most recently, to learn whether this host is isolated.
         * Waiting for gossip would not show that, because the members of a busy mesh may be silent for seconds.
         */
        private CompletableFuture<GossipIo.Answer> askAnother() {
            CompletableFuture<GossipIo.Answer> answer = hearing.latestBesides(place)
                    .map(contact -> io.connect(contact, millis -> {}))
                    .orElseGet(CompletableFuture::new);
            FatalErrors.onResult(answer, sign -> {
                if (sign == GossipIo.Answer.ACCEPTED_OR_REFUSED) {
                    hearing.heardHost();
                }
            });
            return answer;
        }

        private void underlay(GossipIo.Answer answer) {
            onUnderlay = answer == GossipIo.Answer.ACCEPTED_OR_REFUSED && !relayed;
            notSent = answer == GossipIo.Answer.NOT_SENT;
            if (onUnderlay && tunnel.isEmpty()) {
                end(Reachability.UNDERLAY);
            }
        }

        private void scheduleStep() {
            var unused = io.schedule(this::step, TimeUnit.MILLISECONDS.toNanos(APART_MILLIS));
        }

        private void step() {
            if (over) {
                return;
            }
            if (io.now() - steppedAt > FROZEN_NANOS) {
                end(failure());
                return;
            }
            steppedAt = io.now();
            waitedMillis += APART_MILLIS;
            if (waitedMillis == HEARD_MILLIS) {
                heardAnother = hearing.hasHeardSince(began);
                other.cancel(false);
            }
            if (relayed && waitedMillis % PERIOD.toMillis() == 0) {
                askTunnel();
            }
            scheduleStep();
            judge();
        }

        private void judge() {
            int usual = advert.hasPlaceholder() ? (int) BEHIND_NAT.toMillis() : usualMillis(place);
            if (notSent && waitedMillis >= LATE_MILLIS) {
                end(failure());
            } else if (waitedMillis >= Math.max(usual, listener == null ? MOST_MILLIS : LEAST_MILLIS)) {
                end(
                        onUnderlay
                                ? Reachability.UNDERLAY
                                : heardAnother ? Reachability.NO_ANSWER : Reachability.NO_ANSWER_ALONE);
            } else if (listener != null && waitedMillis >= usual && heardAnother && !onUnderlay && !late) {
                late = true;
                listener.accept(Reachability.LATE);
            }
        }

        private Reachability failure() {
            return hearing.hasHeardSince(began) ? Reachability.UNKNOWN : Reachability.NOT_ASKED;
        }

        /** Records a slow answer to a liveness probe, so that the host gets more time. A fast one clears that. */
        private void answered(long millis) {
            slow.remove(place);
            if (millis > SLOW_MILLIS) {
                if (slow.size() >= MAX_SLOW) {
                    slow.remove(slow.keySet().iterator().next());
                }
                slow.put(place, new Slow(io.now(), millis));
            }
        }

        private void end(Reachability answer) {
            if (!over) {
                result = answer;
                cancel();
                report(answer);
            }
        }

        private void report(Reachability answer) {
            if (listener != null) {
                asked.remove(place, this);
                listener.accept(answer);
            }
        }

        void cancel() {
            over = true;
            tunnel.forEach(answer -> answer.cancel(false));
            underlay.cancel(false);
            other.cancel(false);
        }
    }

    /**
     * Sends a liveness probe through the tunnel; the future gives true if the host answers. TCP attempts follow the
     * first packets, because a firewall or {@code icmp_ratelimit} can stop the answers to those packets.
     */
    private CompletableFuture<Boolean> askThroughTunnel(Advertisement advert) {
        CompletableFuture<Boolean> answered = throughTunnel.probe(advert);
        throughTunnel.ends(advert).ifPresent(ends -> {
            var unused = io.schedule(() -> askByTcp(answered, ends, advert.gossipPort()), BEFORE_TCP_NANOS);
        });
        return answered;
    }

    private void askByTcp(CompletableFuture<Boolean> answered, TunnelQuestions.Ends ends, int port) {
        if (answered.isDone()) {
            return;
        }
        CompletableFuture<GossipIo.Answer> attempts = io.connectFrom(ends.here(), new Contact(ends.there(), port, 0));
        FatalErrors.onResult(attempts, answer -> {
            if (answer == GossipIo.Answer.ACCEPTED_OR_REFUSED) {
                answered.complete(true);
            }
        });
        FatalErrors.onDone(answered, (result, failure) -> attempts.cancel(false));
    }

    private static Contact place(Advertisement advert) {
        return new Contact(advert.nodeIp(), advert.gossipPort(), 0);
    }

    /**
     * Returns the milliseconds within which the host at this address should answer a liveness probe. The time is longer
     * if gossip is slow at present, or if the host was slow in the last minute.
     */
    private int usualMillis(Contact place) {
        Slow known = slow.get(place);
        long own = known == null || io.now() - known.at > SLOW_NANOS ? 0 : 2 * known.millis;
        long needed = Math.max(own, TimeUnit.NANOSECONDS.toMillis(hearing.responseTimeout()));
        return (int) Math.max(LATE_MILLIS, Math.min(needed, MOST_MILLIS));
    }

    /** Starts a liveness probe of a suspect's host, unless a recent probe exists or this host is isolated. */
    @Override
    public void suspected(Advertisement advert) {
        tidy();
        if (early.size() < MAX_EARLY && !hearing.hearsNobody()) {
            early.computeIfAbsent(place(advert), place -> new Question(advert));
        }
    }

    /** Drops each probe begun for a suspect, unless it still runs or has just ended with "no answer". */
    private void tidy() {
        early.values().removeIf(question -> {
            Reachability result = question.result;
            boolean silent =
                    result == null || result == Reachability.NO_ANSWER || result == Reachability.NO_ANSWER_ALONE;
            boolean useless = !silent || io.now() - question.steppedAt > SILENCE_NANOS;
            if (useless) {
                question.cancel();
            }
            return useless;
        });
    }

    @Override
    public void refuted(Contact peer) {
        Question question = early.remove(peer.anyBoot());
        if (question != null) {
            question.cancel();
        }
    }

    /** Prevents the reuse of all liveness probes begun so far. A network fault may have ended. */
    @Override
    public void memberReturned() {
        early.values().forEach(Question::cancel);
        early.clear();
        asked.values().forEach(question -> question.outdated = true);
    }
}
