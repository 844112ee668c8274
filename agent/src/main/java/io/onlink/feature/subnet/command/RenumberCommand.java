package io.onlink.feature.subnet.command;

import static io.onlink.command.call.Options.PLACE;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Prefix;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.AgentWait;
import io.onlink.command.client.LiveStatus;
import io.onlink.core.status.Code;
import io.onlink.feature.workload.command.NetworkCommand;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The command {@code onlink renumber} lets this host choose another subnet. */
public final class RenumberCommand {

    public static final List<Command> COMMANDS =
            List.of(new Command("renumber", Command.RARE, PLACE, RenumberCommand::renumber, """
                        Choose another subnet, if another host has this one's.
                        Needs subnet: auto. This host's workloads then need new addresses.
                        $ onlink renumber"""));

    private RenumberCommand() {}

    /** Asks the agent for a new subnet, and waits for it, because an earlier restart would bring the old one back. */
    private static int renumber(Invocation call) throws ConfigException, ExitException {
        AgentClient agent = AgentLookup.find(call);
        boolean refused = agent.problems().stream()
                .anyMatch(one -> one.code() == Code.OWN_CLAIM && !one.command().isEmpty());
        List<Prefix> before = agent.liveStatus().subnets();
        agent.renumber().print(call.out());
        if (refused) {
            Supplier<List<LiveStatus>> unchanged = () -> Stream.of(agent.liveStatus())
                    .filter(now -> !now.ready() || now.subnets().equals(before))
                    .toList();
            if (!AgentWait.untilNone(unchanged, AgentWait.PATIENCE).isEmpty()) {
                throw ExitException.unavailable("the agent is not ready with a new subnet yet; see 'onlink status'");
            }
            NetworkCommand.updatePodman(agent, call.streams().err());
        }
        return 0;
    }
}
