package io.onlink.cli.query;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.Printout;
import io.onlink.command.system.Service;
import io.onlink.control.StatusTable;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The short commands that put one question or order to the running agent, such as {@code status} and {@code leave}. Each checks
 * its arguments, calls the {@link AgentClient}, and prints the result.
 */
public final class AgentCommands {
    private static final Duration REDRAW = Duration.ofSeconds(1);

    private AgentCommands() {}

    public static int status(Invocation call, AgentClient agent) throws ExitException {
        boolean check = call.has(Options.CHECK);
        boolean json = call.wantsJson();
        if (call.has(Options.WATCH)) {
            if (check || json || !call.values(Options.HOST).isEmpty()) {
                throw ExitException.config(
                        "status: --watch shows the table of this host; give it without a name, --check and --json");
            }
            return watch(call, agent);
        }
        Optional<String> host = name(call, Options.HOST);
        Printout page = host.isEmpty() && tableStyle(call) == Printout.Style.TERMINAL
                ? new Printout(coloured(call, agent.table(Terminal.read().columns())))
                : check && host.isEmpty() && !json ? agent.briefStatus() : agent.status(host, tableStyle(call));
        page.print(call.out());
        return call.written(check && !agent.isHealthy(host) ? 1 : 0);
    }

    private static boolean hasScreen(Invocation call) {
        return call.streams().terminal() && !"dumb".equals(call.environment().get("TERM"));
    }

    private static String coloured(Invocation call, Printout page) {
        return hasScreen(call)
                        && call.environment().getOrDefault("NO_COLOR", "").isEmpty()
                ? page.text()
                : StatusTable.plain(page.text());
    }

    /** Redraws the table until a signal arrives or the output is closed. It keeps running while the agent restarts. */
    private static int watch(Invocation call, AgentClient agent) throws ExitException {
        for (boolean first = true; !call.out().checkError(); first = false) {
            Terminal terminal = Terminal.read();
            String text;
            try {
                text = coloured(call, agent.tableWithRates(terminal.columns()));
            } catch (ExitException e) {
                if (first) {
                    throw e;
                }
                text = e.text();
            }
            call.out()
                    .print(
                            hasScreen(call)
                                    ? (first ? Terminal.CLEAR : "") + terminal.screen(text)
                                    : text.strip() + "\n\n");
            call.out().flush();
            LockSupport.parkNanos(REDRAW.toNanos());
        }
        return call.written(0);
    }

    public static int explain(Invocation call) throws ConfigException, ExitException {
        String word = call.value(Options.ADDRESS, "");
        if (!call.values(Options.FROM).isEmpty()) {
            WorkloadNames names = new WorkloadNames(AgentLookup.find(call));
            return names.agent()
                    .explainAccess(
                            names.withPort(word), names.first(call.value(Options.FROM, "")), Printout.Style.of(call))
                    .show(call);
        } else if (word.matches("([^:]+|\\[.*]):[^:]+")) {
            throw ExitException.config("explain: '" + Problem.printable(word)
                    + "' is not an address; with a port, name the sender: --from NAME");
        }
        try {
            AgentClient agent = AgentLookup.find(call);
            return agent.explain(new WorkloadNames(agent).first(word), Printout.Style.of(call))
                    .show(call);
        } catch (IllegalArgumentException e) {
            throw ExitException.config("explain: " + e.getMessage());
        }
    }

    public static int paths(Invocation call) throws ConfigException, ExitException {
        String peer = call.value(Options.PEER, "");
        if (call.has(Options.EVERY)) {
            if (!peer.isEmpty()) {
                throw ExitException.config("paths: give a name or --all, not both");
            }
            return AgentLookup.find(call).allPaths(Printout.Style.of(call)).show(call);
        }
        return AgentLookup.find(call)
                .paths(peer.isEmpty() ? Optional.empty() : name(call, Options.PEER), tableStyle(call))
                .show(call);
    }

    public static int members(Invocation call) throws ConfigException, ExitException {
        return AgentLookup.find(call).members(Printout.Style.of(call)).show(call);
    }

    public static int history(Invocation call) throws ConfigException, ExitException {
        return AgentLookup.find(call).history(Printout.Style.of(call)).show(call);
    }

    /** If the location is uncertain, this fails: the wrong agent might leave. */
    public static int leave(Invocation call) throws ConfigException, ExitException {
        AgentLocation agent = call.location();
        new AgentClient(
                        agent,
                        () -> "'onlink reset' leaves for good without it. Otherwise remove its routes with"
                                + " 'onlink cleanup', or give the agent's --run-dir")
                .leave()
                .print(call.out());
        if (agent.isDefault() && Service.state("UnitFileState").equals("enabled")) {
            call.out().println("the service joins again at the next boot; to leave for good: onlink reset");
        }
        return 0;
    }

    /** The argument that selects a host: a name, an address or a prefix. It is empty if there is none. */
    static Optional<String> name(Invocation call, Option argument) throws ExitException {
        try {
            return call.values(argument).stream().findFirst().map(AgentCommands::checked);
        } catch (IllegalArgumentException e) {
            throw ExitException.config(
                    call.command().name() + ": " + Problem.printable(String.valueOf(e.getMessage())));
        }
    }

    /** Each IPv4 address passes as a name. */
    private static String checked(String word) {
        if (word.contains("/")) {
            return Prefix.parse(word).toString();
        }
        return word.contains(":") ? Ip.parse(word).toString() : new NodeName(word).text();
    }

    /** For pages that have a form of their own for terminals. */
    private static Printout.Style tableStyle(Invocation call) throws ExitException {
        return call.streams().terminal() && !call.wantsJson() ? Printout.Style.TERMINAL : Printout.Style.of(call);
    }
}
