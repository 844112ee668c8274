package io.onlink.feature.path.probe;

import io.onlink.base.inet.Ip;
import io.onlink.base.thread.FatalErrors;
import io.onlink.core.mesh.member.LivenessTiming;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Asks hosts whose agents are silent for an answer through the tunnel. The kernel there answers a probe even if no agent
 * runs: it says that nothing listens at the port. A frozen agent still occupies its port, so two of the probes go to
 * {@link #UNUSED_PORT}.
 *
 * <p>{@link LivenessTiming} has the number of probes. Not thread-safe; times are in nanoseconds of a monotonic clock.
 */
public final class HostQuestions {

    /** The port "discard" (RFC 863), where normally nothing listens. */
    public static final int UNUSED_PORT = 9;

    /** A probe to send. */
    record Packet(Ip to, int port) {}

    private static final class Question {
        final CompletableFuture<Boolean> answer;
        int sent;
        long nextAt;

        Question(CompletableFuture<Boolean> answer, long nextAt) {
            this.answer = answer;
            this.nextAt = nextAt;
        }
    }

    private final int agentPort;
    private final Map<Ip, Question> questions = new HashMap<>();

    HostQuestions(int agentPort) {
        this.agentPort = agentPort;
    }

    /** Completes with true when the host answers at one of these addresses. Cancelling it ends the question. */
    CompletableFuture<Boolean> ask(List<Ip> tunnelAddresses, long now) {
        // Each caller has its own result, so that cancelling an earlier question does not end this one.
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        for (Ip address : tunnelAddresses) {
            Question earlier = questions.put(address, new Question(answer, now));
            if (earlier != null) {
                FatalErrors.onResult(answer, earlier.answer::complete);
            }
        }
        return answer;
    }

    /** The probes to send now. */
    List<Packet> due(long now) {
        List<Packet> due = new ArrayList<>();
        questions.values().removeIf(question -> question.answer.isDone());
        questions.forEach((address, question) -> {
            if (question.sent < LivenessTiming.PROBES && question.nextAt - now <= 0) {
                question.sent++;
                question.nextAt = now + TimeUnit.MILLISECONDS.toNanos(LivenessTiming.APART_MILLIS);
                // A firewall may pass only the agent's port, so the last probe goes there.
                boolean toAgent = question.sent % 2 == 1 || question.sent == LivenessTiming.PROBES;
                due.add(new Packet(address, toAgent ? agentPort : UNUSED_PORT));
            }
        });
        return due;
    }

    /** Whether more probes will go to this address. */
    boolean isAsking(Ip address) {
        Question question = questions.get(address);
        return question != null && question.sent < LivenessTiming.PROBES && !question.answer.isDone();
    }

    /** Nanoseconds until {@link #due} gives something; {@link Long#MAX_VALUE} if nothing is open. */
    long idle(long now) {
        long idle = Long.MAX_VALUE;
        for (Question question : questions.values()) {
            if (question.sent < LivenessTiming.PROBES) {
                idle = Math.min(idle, Math.max(0, question.nextAt - now));
            }
        }
        return idle;
    }

    /** A packet or a refusal came from this address through the tunnel. */
    void answered(Ip address) {
        Question question = questions.remove(address);
        if (question != null) {
            question.answer.complete(true);
        }
    }
}
