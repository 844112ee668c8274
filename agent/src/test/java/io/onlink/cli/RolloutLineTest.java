package io.onlink.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Setting;
import io.onlink.cli.query.StoppedAgent;
import io.onlink.cli.setup.Assignment;
import io.onlink.cli.setup.Rollout;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Streams;
import io.onlink.command.client.Answers;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the line that {@code onlink set} prints in real shells. A script stands in for ssh, and gives the command to a
 * second shell. The scenario {@code settings} has real SSH, a terminal and zsh.
 */
class RolloutLineTest {
    @TempDir
    Path work;

    private final List<Advertisement> peers = new ArrayList<>();
    private final List<String> hosts = new ArrayList<>(
            List.of("b\t192.0.2.2\tnames=false", "c\t192.0.2.3\tnames=false", "d\t192.0.2.4\tnames=false"));
    private String printed = "";
    private String output = "";

    @BeforeEach
    void writePrograms() throws IOException {
        program("ssh", """
                batch=
                while [ "${1#-}" != "$1" ]; do [ "$1" != -oBatchMode=yes ] || batch=' batch'; shift; done
                host=${1#*@}; shift
                printf '%s' "$host$batch" >>calls
                [ ! -e "$host" ] || { echo >>calls; . "./$host"; }
                exec sh -c "$*"
                """);
        program("onlink", "printf ' <%s>' \"$@\" >>calls; echo >>calls");
    }

    private void program(String name, String text) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(work.resolve(name), "#!/bin/sh\n" + text),
                PosixFilePermissions.fromString("rwx------"));
    }

    /** Prints the line for a command after which this host has the given flags as its settings. */
    private void print(String command, String flags) throws Exception {
        List<String> words = List.of(command.split(" ", -1));
        List<Assignment> typed = new ArrayList<>();
        List<Setting> given = new ArrayList<>();
        for (String word : words.subList(1, words.size())) {
            given.add(Setting.ofKey(word.replaceFirst("[+-]?=.*", "")).orElseThrow());
            if (word.contains("=")) {
                typed.add(Assignment.parse(word));
            }
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        Invocation call = Invocation.parse(
                CommandTable.root(config -> 0, (config, starts) -> List.of())
                        .subcommand(words.get(0))
                        .orElseThrow(),
                List.of(),
                Map.of(),
                new Streams(InputStream.nullInputStream(), out, out, false),
                StoppedAgent::problem);
        List<String> settings = List.of(("--subnet=10.42.1.0/24 " + flags).split(" ", -1));
        Rollout rollout = new Rollout(call, FreshHost.reader().read(settings, Map.of()), typed);
        rollout.print(
                rollout.meshWide(given.stream()),
                hosts.stream().map(Answers.OtherHost::parse).toList(),
                peers);
        printed = bytes.toString(UTF_8);
    }

    /** Returns the status of the line. The shell must outlive the line, and must not use variables of its user. */
    private int run(String shell) throws Exception {
        String line = printed.lines().reduce((first, last) -> last).orElseThrow();
        ProcessBuilder builder = new ProcessBuilder(
                        "env", "--default-signal=INT", shell, "-c", line + "; echo $? $left $host >status")
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(work.resolve("output").toFile());
        builder.environment().merge("PATH", work.toString(), (path, own) -> own + ":" + path);
        builder.environment().putAll(Map.of("stop", "1", "batch", "-oBatchMode=yes"));
        assertThat(builder.start().waitFor(1, TimeUnit.MINUTES)).isTrue();
        output = Files.readString(work.resolve("output"));
        return Integer.parseInt(Files.readString(work.resolve("status")).strip());
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(work.resolve("calls"));
    }

    private Stream<String> tried() throws IOException {
        return calls().stream().map(call -> call.replaceFirst(" <.*", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set allow+=*:icmp | --allow=a:all,*:icmp | <allow+=*:icmp>
            set allow-=b:all,c:all | --allow=a:all | <allow-=b:all,c:all>
            set allow-=b:all | --mtu=1400 | <allow-=b:all>
            set allow-=b:all allow+=c:icmp@d | --allow=c:icmp@d | <allow-=b:all> <allow+=c:icmp@d>
            set allow=a:all allow+=b:all | --allow=a:all,b:all | <allow=a:all,b:all>
            set access=count | --allow=a:all | <access=count>
            unset allow | --mtu=1400 | <allow>
            set shared-rules=true allow+=a:all | --allow=a:all | <shared-rules=true> <access=count> <allow=a:all>
            set shared-rules=true | --mtu=1400 | <shared-rules=true> <access=count>
            set accept-lans+=10.9.0.0/16 | --accept-lans=10.0.0.0/24,10.9.0.0/16 | <accept-lans+=10.9.0.0/16>
            set udp=off bridge=br1 | --udp=off | <udp=never>
            set authority=/a'b;$(c)`d`!"* | --grant=/g --authority=/a'b;$(c)`d`!"* | <authority=/a'b;$(c)`d`!"*>
            """)
    void otherHostsGetWhatTheUserTyped(String command, String flags, String arguments) throws Exception {
        print(command, "--shared-rules=true --access=count " + flags);

        assertThat(run("sh")).as(output).isZero();
        assertThat(calls()).hasSize(3).contains("192.0.2.2 <" + command.split(" ", 2)[0] + "> <--brief> " + arguments);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash"})
    void unreachableHostIsNamedAndTheOthersChange(String shell) throws Exception {
        program("192.0.2.2", "exit 255");
        print("set names=true", "--names=true");

        assertThat(run(shell)).isEqualTo(1);
        assertThat(tried()).containsExactly("192.0.2.2", "192.0.2.3", "192.0.2.4");
        assertThat(output).isEqualTo("Not changed: b\n");
    }

    @ParameterizedTest
    @CsvSource({"sh, exit 69", "bash, exit 1", "sh, kill -INT $PPID; exit 255", "bash, kill -INT $PPID; exit 255"})
    void failedOrInterruptedChangeSparesTheLaterHosts(String shell, String end) throws Exception {
        program("192.0.2.3", end);
        print("set names=true", "--names=true");

        assertThat(run(shell)).isEqualTo(1);
        assertThat(tried()).containsExactly("192.0.2.2", "192.0.2.3");
        assertThat(output).isEqualTo("Not changed: c d\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash"})
    void shortLivedHostsComeLastAndWithoutPrompts(String shell) throws Exception {
        peers.add(Claims.ephemeral("b 192.0.2.2 10.42.2.0/24"));
        peers.add(Claims.ephemeral("c 192.0.2.3 10.42.3.0/24"));
        program("192.0.2.2", "exit 255");
        print("set names=true", "--names=true");

        assertThat(run(shell)).isEqualTo(1);
        assertThat(tried()).containsExactly("192.0.2.4", "192.0.2.2 batch", "192.0.2.3 batch");
        assertThat(output).startsWith("Not changed: b. ").contains("autoscaler", "replace");
    }

    @Test
    void hostsThatAreOffFailTheLine() throws Exception {
        hosts.add("e");
        print("set overlay-cidr+=fd42::/48", "--overlay-cidr=10.42.0.0/16,fd42::/48");

        assertThat(printed).contains("To do the same on b, c, d,", "the settings of e are not known");
        assertThat(run("sh")).isEqualTo(1);
        assertThat(tried()).containsExactly("192.0.2.2", "192.0.2.3", "192.0.2.4");
        assertThat(output).isEqualTo("Not changed: e\n");
    }
}
