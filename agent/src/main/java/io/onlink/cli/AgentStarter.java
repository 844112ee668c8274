package io.onlink.cli;

import io.onlink.config.AgentLocation;
import io.onlink.config.Config;
import io.onlink.config.ConfigException;
import io.onlink.config.ConfigReader;
import io.onlink.config.StartupException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Starts the agent of a host that has its settings, and waits until it is in the mesh. */
final class AgentStarter {
    private static final String SERVICE = "onlink";
    private static final Duration RETRY = Duration.ofMillis(200);

    /** The level in a line of the agent's log. */
    private static final String ERROR = " ERROR ";

    /** How long an agent may take until it answers. Slow hosts need more than ten seconds. */
    private static final Duration START_TIME = Duration.ofSeconds(40);

    /** How long it may then take to join. Choosing a subnet takes 12 s on the first host, and 5 s on others. */
    private static final Duration JOIN_TIME = Duration.ofSeconds(25);

    private final PrintStream out;

    AgentStarter(PrintStream out) {
        this.out = out;
    }

    /** Refuses new settings on a host whose agent was started with others. */
    void checkNoneRuns(Config config) throws StartupException {
        if (runs(new AgentLocation(config.runDir(), config.stateDir(), config.tunnel()))) {
            throw StartupException.unavailable(
                    "an agent with other settings is running on this host; stop it first: onlink leave");
        }
    }

    private static boolean runs(AgentLocation agent) {
        try {
            new ControlClient(agent.socket()).request("GET", "/livez");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Starts the systemd service, or prints the command that starts the agent.
     *
     * @throws StartupException if the agent is not ready in time, with the reason
     */
    void start(HostSettings settings) throws ConfigException, StartupException {
        AgentLocation agent = settings.agent();
        if (!runs(agent)) {
            // The service reads the default file.
            boolean isDefault = settings.file().equals(ConfigReader.DEFAULT_FILE);
            if (!isDefault || !state("LoadState").equals("loaded")) {
                out.println("Start the agent, which runs until Ctrl-C or 'onlink leave':");
                out.println("    onlink agent" + (isDefault ? "" : " --config " + settings.file()));
                return;
            }
            output("systemctl", "enable", "--now", SERVICE);
            out.println("started the service " + SERVICE);
        }
        await(agent);
    }

    /** A property of the service; empty without systemd. */
    private static String state(String property) {
        return output("systemctl", "show", "--property=" + property, SERVICE).replaceFirst(".*=", "");
    }

    /** The output of a command; empty if there is no such command. */
    private static String output(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor();
            return output.strip();
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    private void await(AgentLocation agent) throws StartupException {
        ControlClient client = new ControlClient(agent.socket());
        long deadline = System.nanoTime() + START_TIME.toNanos();
        String status = "";
        while (System.nanoTime() - deadline < 0) {
            try {
                boolean ready = client.request("GET", "/readyz").status() == 200;
                if (status.isEmpty()) {
                    deadline = System.nanoTime() + JOIN_TIME.toNanos();
                }
                status = client.request("GET", "/v1/status").body();
                if (ready) {
                    ControlClient.Reply joined = client.request("GET", "/v1/joined");
                    out.print(joined.status() == AgentCommands.OK ? joined.body() : "the agent runs\n");
                    return;
                }
            } catch (IOException e) {
                if (state("SubState").equals("auto-restart")) {
                    status = ""; // the agent has ended
                    break;
                }
            }
            LockSupport.parkNanos(RETRY.toNanos());
        }
        throw StartupException.unavailable(
                status.isEmpty()
                        ? "the agent does not start" + lastError() + "; see: journalctl -u " + SERVICE
                        : "not connected yet; the agent keeps trying. 'onlink status' shows:\n" + status.strip());
    }

    /** The reason in the service's log, after a colon; empty if there is none. */
    private static String lastError() {
        List<String> errors = output("journalctl", "--unit=" + SERVICE, "--since=-1min", "--output=cat")
                .lines()
                .filter(line -> line.contains(ERROR))
                .toList();
        return errors.isEmpty()
                ? ""
                : ": " + errors.get(errors.size() - 1).split(ERROR, 2)[1].strip();
    }
}
