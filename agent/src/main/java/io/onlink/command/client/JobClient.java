package io.onlink.command.client;

import io.onlink.base.error.ExitException;
import java.util.UUID;

/** Starts {@link KeyJob}s in the agent, and checks their output as {@link AgentClient} requires. */
record JobClient(AgentClient agent) {
    /** Starts a job, and returns its identifier. */
    UUID start(KeyJob job) throws ExitException {
        return agent.job("POST", "/v1/keys/" + job.words(), (page, ended) -> UUID.fromString(page.strip()));
    }

    /** Returns what a job has reported after its first {@code lines} lines. */
    KeyJob.News news(KeyJob job, UUID id, int lines) throws ExitException {
        return agent.job("GET", "/v1/job/" + id + "/" + lines, job::news);
    }
}
