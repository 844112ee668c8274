package io.onlink.feature.rotation.command;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.KeyJob;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.status.JobLines;
import io.onlink.feature.grants.AuthorityKey;
import io.onlink.feature.grants.command.AuthorityDirectory;
import java.util.Optional;

/** Runs a command's jobs in the agent, prints their output, and signs them if this host has the authority's key. */
public final class SignedJobs {
    final AgentClient agent;
    public final Optional<AuthorityDirectory> directory;

    private final Invocation call;
    private final Optional<AuthorityKey> authority;

    public SignedJobs(Invocation call) throws ConfigException, ExitException {
        this.call = call;
        this.agent = AgentLookup.exact(call);
        this.directory = call.command().options().contains(Options.APPROVER)
                ? AuthorityDirectory.find(call, Options.APPROVER)
                : Optional.empty();
        this.authority = directory.isEmpty()
                ? Optional.empty()
                : Optional.of(directory.get().usableKey());
    }

    public boolean signs() {
        return authority.isPresent();
    }

    /** Returns the authority's signature of the job's statement, or {@link KnownNode#NONE} without an authority. */
    public String approve(KeyJob.Result job) {
        return signs() ? approve(job.statement().orElseThrow()) : KnownNode.NONE;
    }

    /** Does the same for a statement that the command has made itself. The signature of a text is always the same. */
    public String approve(String statement) {
        return authority.map(key -> key.approve(statement)).orElse(KnownNode.NONE);
    }

    /** Asks the user at the terminal. Without a terminal, the answer is no. */
    public boolean confirm(String question) {
        return Questions.atTerminal(call.streams(), false).confirm(question);
    }

    /** Runs a job and prints its output. Fails if the job does. */
    public KeyJob.Result run(KeyJob request) throws ExitException {
        return attempt(request).orThrow();
    }

    /** Runs a job and prints its output. The result has the error of a job that has failed. */
    KeyJob.Result attempt(KeyJob request) throws ExitException {
        KeyJob.Result result = request.run(agent, line -> {
            call.out().println(JobLines.fill(line, authorityOption()));
            call.out().flush();
        });
        return new KeyJob.Result(result.id(), result.statement(), JobLines.fill(result.error(), authorityOption()));
    }

    /** Returns what an advised command needs to find the authority's directory; see {@link AuthorityDirectory}. */
    String authorityOption() {
        return directory.map(AuthorityDirectory::option).orElse("");
    }
}
