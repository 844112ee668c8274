package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.status.JobLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The output of a command, which its process fetches while the agent works. Any thread. */
public final class Transcript {
    private final List<String> lines = new ArrayList<>();
    private boolean ended;
    private Optional<RotationPlan> plan = Optional.empty();
    private Optional<Forgetting> forgetting = Optional.empty();

    /** The lines from a position on, and whether more will follow. */
    public record Part(List<String> lines, boolean ended) {}

    public synchronized Part from(int position) {
        return new Part(List.copyOf(lines.subList(Math.min(position, lines.size()), lines.size())), ended);
    }

    public synchronized void say(String text) {
        add(JobLines.OUTPUT, text);
    }

    public synchronized void fail(String text) {
        add(JobLines.ERROR, text);
        end();
    }

    synchronized void failForGoneHosts(String text) {
        add(JobLines.ERROR, text);
        propose(JobLines.HOSTS_ARE_GONE);
    }

    /** Ends with the hosts to forget, which wait for the operator. */
    synchronized void propose(Forgetting proposed) {
        forgetting = Optional.of(proposed);
        propose(proposed.statement());
    }

    synchronized Optional<Forgetting> forgetting() {
        return forgetting;
    }

    /** Ends with a plan, which waits for the operator. */
    synchronized void propose(RotationPlan proposed) {
        plan = Optional.of(proposed);
        propose(proposed.ballot().toString());
    }

    synchronized void propose(String statement) {
        add(JobLines.STATEMENT, statement);
        end();
    }

    public synchronized void end() {
        ended = true;
    }

    /** Returns it once. */
    synchronized Optional<RotationPlan> takePlan() {
        Optional<RotationPlan> taken = plan;
        plan = Optional.empty();
        return taken;
    }

    private void add(char kind, String text) {
        text.lines().forEach(line -> lines.add(kind + line));
    }
}
