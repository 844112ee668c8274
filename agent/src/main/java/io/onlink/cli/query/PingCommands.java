package io.onlink.cli.query;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.cli.call.ControlClient;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Option;
import io.onlink.cli.call.Options;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** {@code onlink ping} and {@code onlink ip}. */
public final class PingCommands {
    private static final Duration APART = Duration.ofSeconds(1);

    private PingCommands() {}

    /** Ends with 1 if no probe was answered. */
    public static int ping(Invocation call) throws ConfigException, ExitException {
        String count = call.value(Options.COUNT, "3");
        if (!count.matches("[1-9][0-9]{0,4}")) {
            throw ExitException.config("-c: '" + Problem.printable(count) + "' is not a number from 1 to 99999");
        }
        AgentCommands agent = AgentCommands.of(call);
        if (call.values(Options.PINGED).isEmpty()) {
            throw ExitException.config("ping: give the name of a peer; 'onlink status' lists all");
        }
        String page = "/v1/ping/" + name(call, Options.PINGED);
        boolean answered = false;
        long due = System.nanoTime();
        for (int left = Integer.parseInt(count); left > 0 && !call.out().checkError(); left--) {
            LockSupport.parkNanos(due - System.nanoTime());
            due = System.nanoTime() + APART.toNanos();
            ControlClient.Reply reply = agent.ask("GET", page);
            boolean lost = reply.status() == AgentCommands.GATEWAY_TIMEOUT;
            call.out().print((lost ? reply : AgentCommands.accepted(reply)).body());
            answered |= !lost;
        }
        return call.written(answered ? 0 : 1);
    }

    public static int ip(Invocation call) throws ConfigException, ExitException {
        String host = call.values(Options.OWNER).isEmpty()
                ? ""
                : name(call, Options.OWNER).text();
        call.out().print(AgentCommands.of(call).get("/v1/ip/" + host));
        return call.written(0);
    }

    private static NodeName name(Invocation call, Option argument) throws ExitException {
        try {
            return new NodeName(call.value(argument, ""));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(call.command().name() + ": " + e.getMessage());
        }
    }
}
