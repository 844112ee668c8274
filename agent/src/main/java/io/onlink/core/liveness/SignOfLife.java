package io.onlink.core.liveness;

import static io.onlink.core.mesh.member.LivenessTiming.BEFORE_TCP_NANOS;
import static io.onlink.core.mesh.member.LivenessTiming.HEARD_MILLIS;
import static io.onlink.core.mesh.member.LivenessTiming.LEAST_MILLIS;
import static io.onlink.core.mesh.member.LivenessTiming.MOST_MILLIS;

import io.onlink.base.thread.FatalErrors;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.Hearing;
import io.onlink.core.gossip.Suspects;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.member.Reachability;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks the hosts of peers for a sign of life, on the underlay and through the tunnel at once. It runs on the thread of gossip.
 *
 * <p>A question begins as soon as gossip suspects a peer, so the result is there when gossip declares it dead. Each result
 * is used once: after a network fault ends, earlier silence means nothing.
 *
 * <p>A host has 1.5 s to answer. It has more if gossip messages take long at present, or if the host
 * itself was slow in the last minute.
 */
public final class SignOfLife implements Suspects {

    /** Hosts that answer later than this are remembered for {@link #SLOW_NANOS}. */
    private static final int SLOW_MILLIS = LEAST_MILLIS / 2;

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Most slow hosts remembered. The oldest is forgotten first. */
    static final int MAX_SLOW = 1024;

    /** How old a question may be whose silence counts as the result. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** Most hosts asked because of a suspicion. */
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

    /** Asks the peer's host. The result comes on the thread of gossip, after 5 s at most. A second question to the host ends the first. Any thread. */
    public void ask(Advertisement peer, Consumer<Reachability> result) {
        io.execute(() -> FatalErrors.onResult(ask(peer), result));
    }

    /** Asks the peer's host, or takes over the question that a suspicion has begun. An earlier open question ends. */
    CompletableFuture<Reachability> ask(Advertisement peer) {
        tidy();
        Question begun = early.remove(place(peer));
        Question question = begun != null ? begun : new Question(peer, true);
        question.awaited = true;
        Question open = asked.put(question.place, question);
        if (open != null) {
            open.cancel();
        }
        FatalErrors.onDone(question.result, (answer, failure) -> asked.remove(question.place, question));
        return question.result;
    }

    private final class Question {
        final Contact place;
        final long began = io.now();
        final CompletableFuture<Reachability> result = new CompletableFuture<>();
        private final CompletableFuture<GossipIo.Answer> underlay;
        private final CompletableFuture<Boolean> tunnel;
        private final CompletableFuture<GossipIo.Answer> other;
        private final GossipIo.Timer heardTimer;

        /** The underlay does not lead to a placeholder or to a relayed peer. A refusal there comes from a firewall on the way. */
        private final boolean relayed;

        private boolean heardAnother;

        /** Whether the result is needed. Until then the question goes on for as long as possible. */
        private boolean awaited;

        Question(Advertisement peer, boolean awaited) {
            this.place = place(peer);
            this.awaited = awaited;
            this.relayed = throughTunnel.isRelayed(peer) || peer.hasPlaceholder();
            this.heardTimer = io.schedule(
                    () -> heardAnother = hearing.hasHeardSince(began), TimeUnit.MILLISECONDS.toNanos(HEARD_MILLIS));
            this.tunnel = peer.subnets().isEmpty() ? new CompletableFuture<>() : askThroughTunnel(peer);
            this.underlay = peer.hasPlaceholder()
                    ? new CompletableFuture<>()
                    : io.connect(place, this::patience, this::answered);
            this.other = askAnother();
            FatalErrors.onResult(tunnel, answered -> {
                if (answered) {
                    io.execute(() -> end(Reachability.TUNNEL));
                }
            });
            FatalErrors.onResult(underlay, this::underlay);
            if (peer.hasPlaceholder()) {
                waitForTunnel();
            }
        }

        /** Members of a busy mesh may not speak for seconds. So the one heard last is asked too, unless it is the peer. */
        private CompletableFuture<GossipIo.Answer> askAnother() {
            CompletableFuture<GossipIo.Answer> answer = hearing.latestBesides(place)
                    .map(contact -> io.connect(contact, () -> HEARD_MILLIS, millis -> {}))
                    .orElseGet(CompletableFuture::new);
            FatalErrors.onResult(answer, result -> {
                if (result == GossipIo.Answer.ACCEPTED_OR_REFUSED) {
                    hearing.heardHost();
                }
            });
            return answer;
        }

        private int patience() {
            return awaited ? SignOfLife.this.patience(place) : MOST_MILLIS;
        }

        private void underlay(GossipIo.Answer answer) {
            switch (answer) {
                case ACCEPTED_OR_REFUSED -> waitForTunnel();
                case NOT_SENT -> end(failure());
                case SILENT -> end(silence());
            }
        }

        private Reachability failure() {
            return hearing.hasHeardSince(began) ? Reachability.UNKNOWN : Reachability.NOT_ASKED;
        }

        private Reachability silence() {
            return heardAnother ? Reachability.SILENT : Reachability.SILENT_ALONE;
        }

        /** The way through the tunnel takes as long as that on the underlay, and may lose a packet. */
        private void waitForTunnel() {
            long left = began + TimeUnit.MILLISECONDS.toNanos(SignOfLife.this.patience(place)) - io.now();
            if (left <= 0) {
                endWithoutTunnel();
            } else {
                var unused = io.schedule(() -> endWithoutTunnel(), left);
            }
        }

        /** If this process was paused meanwhile, the result is out of date. It must not end the peer's {@code hold}. */
        private void endWithoutTunnel() {
            boolean paused = io.now() - began > TimeUnit.MILLISECONDS.toNanos(MOST_MILLIS + LEAST_MILLIS);
            end(paused ? failure() : relayed ? silence() : Reachability.UNDERLAY);
        }

        /** Remembers how long this host takes. */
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
            if (result.complete(answer)) {
                cancel();
            }
        }

        void cancel() {
            result.cancel(false);
            heardTimer.cancel();
            tunnel.cancel(false);
            underlay.cancel(false);
            other.cancel(false);
        }
    }

    /** A firewall or {@code icmp_ratelimit} can stop the answers to probes, so TCP connection attempts follow them. */
    private CompletableFuture<Boolean> askThroughTunnel(Advertisement peer) {
        CompletableFuture<Boolean> answered = throughTunnel.probe(peer);
        throughTunnel.ends(peer).ifPresent(ends -> {
            var unused = io.schedule(() -> askByTcp(answered, ends, peer.gossipPort()), BEFORE_TCP_NANOS);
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

    private static Contact place(Advertisement peer) {
        return new Contact(peer.nodeIp(), peer.gossipPort(), 0);
    }

    /** How long the host there may take, in milliseconds. */
    private int patience(Contact place) {
        Slow known = slow.get(place);
        long own = known == null || io.now() - known.at > SLOW_NANOS ? 0 : 2 * known.millis;
        long needed = Math.max(own, TimeUnit.NANOSECONDS.toMillis(hearing.responseTimeout()));
        return (int) Math.max(LEAST_MILLIS, Math.min(needed, MOST_MILLIS));
    }

    /** Gossip suspects the peer: asks its host now, unless that was done just before, or this host is cut off. */
    @Override
    public void suspected(Advertisement peer) {
        tidy();
        if (early.size() < MAX_EARLY && !hearing.hearsNobody()) {
            early.computeIfAbsent(place(peer), place -> new Question(peer, false));
        }
    }

    /** Keeps open questions and recent silence. An answer says nothing about the time after it. */
    private void tidy() {
        early.values().removeIf(question -> {
            Reachability result = question.result.getNow(Reachability.SILENT);
            boolean silent = result == Reachability.SILENT || result == Reachability.SILENT_ALONE;
            boolean useless = io.now() - question.began > SILENCE_NANOS || !silent;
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

    /** A network fault may have ended, so silence until now means nothing. */
    @Override
    public void memberAppeared() {
        early.values().forEach(Question::cancel);
        early.clear();
    }
}
