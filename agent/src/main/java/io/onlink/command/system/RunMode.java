package io.onlink.command.system;

import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * How a host runs its agent. All advice on starting and stopping the agent comes from here, so that it fits the host.
 * None of it takes the host out of the mesh.
 */
public enum RunMode {
    /** systemd runs the agent as {@code onlink.service}. */
    SERVICE(
            "run 'systemctl start onlink'",
            "run 'systemctl stop onlink'",
            "run 'systemctl restart onlink'",
            "run 'journalctl -u onlink'"),
    /** A person, or a supervisor of that person's choice, runs {@code onlink agent}. */
    BY_HAND(
            "run 'onlink agent' with the flags that it needs",
            "press Ctrl-C in its terminal, or send it SIGTERM",
            "stop it with Ctrl-C or SIGTERM, and run its command again",
            "read its standard error"),
    /** The agent runs in Onlink's image, under Docker or Podman. */
    CONTAINER(
            "start its container on the host",
            "stop its container on the host",
            "restart its container on the host",
            "run 'docker logs' or 'podman logs' for its container on the host"),
    /** The agent runs in a pod of Onlink's DaemonSet. */
    POD(
            "wait for the kubelet, which starts it by itself",
            "delete its pod; the DaemonSet then starts a new one",
            "delete its pod with 'kubectl -n kube-system delete pod'",
            "run 'kubectl -n kube-system logs' for its pod");

    private final String start;
    private final String stop;
    private final String restart;
    private final String log;

    RunMode(String start, String stop, String restart, String log) {
        this.start = start;
        this.stop = stop;
        this.restart = restart;
        this.log = log;
    }

    /** Returns how this host runs its agent, judged from the calling command's environment and from systemd. */
    public static RunMode of(Map<String, String> environment) {
        if ("true".equals(environment.get(Setting.KUBERNETES.variable()))) {
            return POD;
        } else if (environment.containsKey("IN_ONLINK_IMAGE")) {
            return CONTAINER;
        }
        return Service.isInstalled() && (Service.isActive() || serviceCouldStart()) ? SERVICE : BY_HAND;
    }

    /** Returns whether the systemd service could start: it has settings, and no other agent has the control socket. */
    private static boolean serviceCouldStart() {
        try {
            return !Files.exists(Path.of(Setting.RUN_DIR.defaultText(), "onlink.sock"))
                    && (HostSettings.existIn(ConfigReader.DEFAULT_FILE)
                            || HostSettings.existIn(Path.of("/etc/default/onlink")));
        } catch (ExitException unreadable) {
            return true;
        }
    }

    /** Returns the words that tell a user how to start the agent. */
    public String start() {
        return "to start the agent, " + start;
    }

    /** Returns the words that tell a user how to stop the agent. */
    public String stop() {
        return "to stop the agent, " + stop;
    }

    /** Returns the words that tell a user how to restart the agent. */
    public String restart() {
        return "to restart the agent, " + restart;
    }

    /** Returns the words that tell a user where the agent's log is. */
    public String log() {
        return "to see the agent's log, " + log;
    }
}
