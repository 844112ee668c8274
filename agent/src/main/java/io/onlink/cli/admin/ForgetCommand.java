package io.onlink.cli.admin;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.KeyJob;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Code;
import io.onlink.feature.rotation.command.SignedJobs;
import java.util.List;

/** Implements {@code onlink forget}, which tells all members not to expect some hosts back. */
public final class ForgetCommand {
    public static final Option HOSTS = Option.optional("", "NAME...", "The hosts. Default: all that are gone.");

    private ForgetCommand() {}

    public static int run(Invocation call) throws ConfigException, ExitException {
        boolean yes = call.has(Options.YES);
        List<NodeName> names;
        try {
            names = call.values(HOSTS).stream().map(NodeName::new).toList();
        } catch (IllegalArgumentException e) {
            throw ExitException.config("forget: give the names of hosts; " + e.getMessage());
        }
        SignedJobs jobs = new SignedJobs(call);
        KeyJob.Result listed = jobs.run(KeyJob.planForgetting(names, jobs.signs()));
        if (listed.statement().isPresent()) {
            if (!yes && !jobs.confirm("Forget these hosts?")) {
                throw new ExitException(1, "nothing was changed; to forget these hosts, confirm or add --yes");
            }
            var unused = jobs.run(KeyJob.forget(listed.id(), jobs.approve(listed)));
            AgentLookup.exact(call).problems().stream()
                    .filter(problem -> problem.code() == Code.STALE_SEEDS)
                    .forEach(problem -> call.out().println("note: " + problem));
        }
        return call.written(0);
    }
}
