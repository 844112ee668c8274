package io.onlink.cli.query;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ip;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.core.status.Problem;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The commands {@code onlink ping} and {@code onlink ip}. They find a host by its name in the mesh, so they work without DNS.
 */
public final class PingCommands {
    private static final Duration APART = Duration.ofSeconds(1);

    private PingCommands() {}

    /** Ends with 1 if no probe was answered. */
    public static int ping(Invocation call) throws ConfigException, ExitException {
        String count = call.value(Options.COUNT, "3");
        if (!count.matches("[1-9][0-9]{0,4}")) {
            throw ExitException.config("-c: '" + Problem.printable(count) + "' is not a number from 1 to 99999");
        }
        AgentClient agent = AgentLookup.find(call);
        String peer = AgentCommands.name(call, Options.PINGED)
                .orElseThrow(() -> ExitException.config("ping: give the name of a peer; 'onlink status' lists all"));
        boolean answered = false;
        long due = System.nanoTime();
        for (int left = Integer.parseInt(count); left > 0 && !call.out().checkError(); left--) {
            LockSupport.parkNanos(due - System.nanoTime());
            due = System.nanoTime() + APART.toNanos();
            AgentClient.Ping ping = agent.ping(peer);
            ping.lines().print(call.out());
            answered |= ping.answered();
        }
        return call.written(answered ? 0 : 1);
    }

    public static int ip(Invocation call) throws ConfigException, ExitException {
        AgentClient agent = AgentLookup.find(call);
        List<Ip> instances = new WorkloadNames(agent).addresses(call.value(Options.OWNER, ""));
        (instances.isEmpty() ? List.of(agent.address(AgentCommands.name(call, Options.OWNER))) : instances)
                .forEach(call.out()::println);
        return call.written(0);
    }
}
