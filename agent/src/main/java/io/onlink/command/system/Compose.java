package io.onlink.command.system;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds a program on this host that can start a Compose file whose containers use the host's network. */
public final class Compose {
    /** The advice for the user if this host has no Compose program. */
    public static final String MISSING =
            "install Docker or Podman, and docker-compose (on Debian: apt install podman docker-compose), and run"
                    + " this command again";

    private Compose() {}

    /** Returns the start of a shell command that runs Compose, or nothing if this host has no suitable program. */
    public static Optional<String> command() {
        return command(line -> Programs.run(line.split(" ", -1)), Programs::exists);
    }

    static Optional<String> command(Function<String, Programs.Result> run, Predicate<String> exists) {
        // The package podman-docker also installs a command "docker", so check who answers.
        boolean client = run.apply("docker --version").output().startsWith("Docker");
        boolean podman = exists.test("podman");
        boolean docker =
                client && (!podman || run.apply("test -S /run/docker.sock").succeeded());
        if (docker && run.apply("docker compose version").succeeded()) {
            return Optional.of("docker compose");
        }
        boolean standalone = exists.test("docker-compose");
        if (docker && standalone) {
            return Optional.of("docker-compose");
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
            return Optional.of(atBoot + "podman-compose");
        }
        return standalone
                ? Optional.of(atBoot
                        + "systemctl start podman.socket; DOCKER_HOST=unix:///run/podman/podman.sock docker-compose")
                : Optional.empty();
    }
}
