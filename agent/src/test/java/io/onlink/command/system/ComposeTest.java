package io.onlink.command.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComposeTest {
    private static final Map<String, List<String>> PROGRAMS = Map.of(
            "docker",
            List.of("docker --version", "Docker version 20.10.24"),
            "podman-docker",
            List.of("docker --version", "podman version 4.3.1"),
            "socket",
            List.of("test -S /run/docker.sock", ""),
            "plugin",
            List.of("docker compose version", ""),
            "docker-compose",
            List.of("command -v docker-compose", ""),
            "podman",
            List.of("command -v podman", ""),
            "1.0.3",
            List.of("podman-compose version", "podman-composer version  1.0.3"),
            "1.0.6",
            List.of("podman-compose version", "podman-compose version: 1.0.6\npodman version 4.9.3"),
            "1.3.0",
            List.of("podman-compose version", "podman version 5.4.2\npodman-compose version 1.3.0"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            docker plugin docker-compose              | docker compose
            docker docker-compose                     | docker-compose
            podman 1.3.0                              | systemctl enable podman-restart; podman-compose
            podman podman-docker 1.0.3 docker-compose | .*podman.sock docker-compose
            docker podman docker-compose              | .*podman.sock docker-compose
            docker socket podman plugin               | docker compose
            podman 1.0.6                              | none
            docker                                    | none
            docker-compose                            | none
            """)
    void commandFitsTheInstalledPrograms(String installed, String command) {
        Map<String, Programs.Result> answers = Stream.of(installed.split(" ", -1))
                .map(PROGRAMS::get)
                .collect(Collectors.toMap(one -> one.get(0), one -> new Programs.Result(0, one.get(1))));
        assertThat(Compose.find(
                                line -> answers.getOrDefault(line, new Programs.Result(127, "")),
                                program -> answers.containsKey("command -v " + program))
                        .map(found -> found.preparation() + found.program())
                        .orElse("none"))
                .matches(command);
    }

    /** With a current Docker, docker-compose 1.29 cannot recreate a container. */
    @Test
    void changedProjectIsTakenDownBeforeItStarts() {
        Compose compose = new Compose("prepare; ", "HOST=h docker-compose");
        assertThat(compose.up("-p m", false)).isEqualTo("prepare; HOST=h docker-compose -p m up -d");
        assertThat(compose.up("-p m", true))
                .isEqualTo("prepare; HOST=h docker-compose -p m down --remove-orphans;"
                        + " HOST=h docker-compose -p m up -d");
    }
}
