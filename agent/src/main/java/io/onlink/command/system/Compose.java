package io.onlink.command.system;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A program on this host that can start a Compose file whose containers use the host's network.
 *
 * @param preparation shell commands that must run first, each with its semicolon
 * @param program the start of each call
 */
public record Compose(String preparation, String program) {
    /** The advice for the user if this host has no Compose program. */
    public static final String MISSING =
            "install Docker or Podman, and docker-compose (on Debian: apt install podman docker-compose), and run"
                    + " this command again";

    /** Returns this host's Compose, or nothing if it has no suitable program. */
    public static Optional<Compose> find() {
        return find(line -> Programs.run(line.split(" ", -1)), Programs::exists);
    }

    /**
     * Returns the shell command that starts a project. It never lets Compose recreate a container, because
     * docker-compose 1.29 fails at that with a current Docker, after it has stopped the container.
     *
     * @param project the flags that select the project and its file
     * @param replaces whether containers with an older configuration may run
     */
    public String up(String project, boolean replaces) {
        String call = program + " " + project;
        return preparation + (replaces ? call + " down --remove-orphans; " : "") + call + " up -d";
    }

    static Optional<Compose> find(Function<String, Programs.Result> run, Predicate<String> exists) {
        // The package podman-docker also installs a command "docker", so check who answers.
        boolean client = run.apply("docker --version").output().startsWith("Docker");
        boolean podman = exists.test("podman");
        boolean docker =
                client && (!podman || run.apply("test -S /run/docker.sock").succeeded());
        if (docker && run.apply("docker compose version").succeeded()) {
            return Optional.of(new Compose("", "docker compose"));
        }
        boolean standalone = exists.test("docker-compose");
        if (docker && standalone) {
            return Optional.of(new Compose("", "docker-compose"));
        }
        if (!podman) {
            return Optional.empty();
        }
        // Podman starts containers at boot only if the unit podman-restart is enabled.
        String atBoot = "systemctl enable podman-restart; ";
        // podman-compose before 1.1 adds a second network, which Podman refuses.
        if (run.apply("podman-compose version")
                .output()
                .matches("(?s).*podman-compose version:? +(?!0\\.|1\\.0\\.)[0-9].*")) {
            return Optional.of(new Compose(atBoot, "podman-compose"));
        }
        return standalone
                ? Optional.of(new Compose(
                        atBoot + "systemctl start podman.socket; ",
                        "DOCKER_HOST=unix:///run/podman/podman.sock docker-compose"))
                : Optional.empty();
    }
}
