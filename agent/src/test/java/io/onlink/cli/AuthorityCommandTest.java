package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.command.call.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthorityCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    /** Runs {@code onlink authority} with these arguments. DIR is replaced by the test directory. */
    private int run(String words) {
        out.reset();
        err.reset();
        String[] arguments = Arrays.stream(("authority " + words).split(" ", -1))
                .map(word -> word.replace("DIR", directory.toString()))
                .toArray(String[]::new);
        return command().run(arguments, Map.of());
    }

    private OnlinkCommand command() {
        return new OnlinkCommand(
                CommandTable.root(config -> 1),
                new Streams(InputStream.nullInputStream(), stream(out), stream(err), false));
    }

    private static PrintStream stream(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8).replace(directory.toString(), "DIR");
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8).replace(directory.toString(), "DIR");
    }

    private String permissions(String file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(file)));
    }

    private void signGrantForB() throws IOException {
        assertThat(run("init DIR/ca")).as(err()).isZero();
        assertThat(run("sign DIR/ca --name b --node-ip 172.16.165.244 --subnet 10.42.2.0/24,10.42.8.0/22"))
                .as(err())
                .isZero();
        Files.write(directory.resolve("b.grant"), out.toByteArray());
    }

    @Test
    void initCreatesKeysAndNeverOverwrites() throws IOException {
        assertThat(run("init DIR/ca")).isZero();
        assertThat(out())
                .matches("created authority \\[[0-9a-f]{8}]: keep DIR/ca/authority.key secret;"
                        + " copy DIR/ca/authority.pub to every node\n");
        assertThat(permissions("ca")).isEqualTo("rwx------");
        assertThat(permissions("ca/authority.key")).isEqualTo("rw-------");
        assertThat(permissions("ca/authority.pub")).isEqualTo("rw-r--r--");
        String key = Files.readString(directory.resolve("ca/authority.key"));
        assertThat(run("init DIR/ca")).isEqualTo(78);
        assertThat(err())
                .isEqualTo("onlink: DIR/ca/authority.key already exists and was not changed: a new key would invalidate"
                        + " every grant\n");
        assertThat(directory.resolve("ca/authority.key")).hasContent(key);
        Files.delete(directory.resolve("ca/authority.key"));
        assertThat(run("init DIR/ca")).isEqualTo(78);
        assertThat(err()).startsWith("onlink: DIR/ca/authority.pub already exists");
        assertThat(directory.resolve("ca/authority.key")).doesNotExist();
    }

    @Test
    void signPrintsAGrantThatShowReads() throws IOException {
        signGrantForB();
        assertThat(out()).startsWith("# node b, node IP [172.16.165.244], subnets [10.42.2.0/24, 10.42.8.0/22]\n");
        assertThat(run("show DIR/b.grant --authority DIR/ca/authority.pub")).isZero();
        assertThat(out()).matches("""
                        node    b
                        node-ip 172.16.165.244
                        subnet  10.42.2.0/24
                        subnet  10.42.8.0/22
                        signed by authority \\[[0-9a-f]{8}]
                        """);
    }

    @Test
    void showRefusesInvalidGrants() throws IOException {
        signGrantForB();
        assertThat(run("init DIR/other")).isZero();
        assertThat(run("show DIR/b.grant --authority DIR/other/authority.pub")).isEqualTo(78);
        assertThat(err()).startsWith("onlink: DIR/b.grant: the grant is not signed by this mesh's authority [");
        assertThat(run("show DIR/ca/authority.pub --authority DIR/ca/authority.pub"))
                .isEqualTo(78);
        assertThat(err())
                .isEqualTo("onlink: DIR/ca/authority.pub is not a grant file: it must contain one line of base64\n");
    }

    @Test
    void signRefusesAKeyThatOthersCanRead() throws IOException {
        assertThat(run("init DIR/ca")).isZero();
        Files.setPosixFilePermissions(
                directory.resolve("ca/authority.key"), PosixFilePermissions.fromString("rw-r-----"));
        assertThat(run("sign DIR/ca --name b --node-ip 172.16.165.244 --subnet 10.42.2.0/24"))
                .isEqualTo(78);
        assertThat(err()).contains("is accessible to other users: chmod 600 DIR/ca/authority.key");
        assertThat(out()).isEmpty();
    }

    @Test
    void wrongArgumentsAreReported() {
        assertThat(run("sign DIR --name b --node-ip 172.16.165.244 --subnet 10.42.2.1/24"))
                .isEqualTo(78);
        assertThat(err()).isEqualTo("onlink: 10.42.2.1/24 has host bits set; did you mean 10.42.2.0/24?\n");
        assertThat(run("sign DIR --name b --subnet 10.42.2.0/24")).isEqualTo(64);
        assertThat(err()).startsWith("onlink: --node-ip ADDRESS is missing\n");
        assertThat(run("sign DIR --nam b --node-ip 172.16.165.244 --subnet 10.42.2.0/24"))
                .isEqualTo(64);
        assertThat(err()).startsWith("onlink: '--nam' is not expected here; did you mean --name?\n");
        assertThat(run("sign DIR --name a --name b --node-ip 172.16.165.244 --subnet 10.42.2.0/24"))
                .isEqualTo(64);
        assertThat(err()).startsWith("onlink: --name is given 2 times\n");
        for (String words : List.of("init", "init DIR/a DIR/b", "show DIR/a --authority", "sing", "--name b")) {
            assertThat(run(words)).as(words).isEqualTo(64);
        }
        assertThat(run("sign DIR/nox --name b --node-ip 172.16.165.244 --subnet 10.42.2.0/24"))
                .isEqualTo(78);
        assertThat(err()).isEqualTo("onlink: DIR/nox/authority.key: no such file\n");
        assertThat(run("show DIR/nox --authority DIR/nox")).isEqualTo(78);
        assertThat(err()).isEqualTo("onlink: DIR/nox: no such file\n");
        assertThat(run("sign DIR --help")).isZero();
        assertThat(out()).contains("Usage: onlink authority sign");
    }

    @Test
    void usageIsPrintedWithoutACommand() {
        int status = command().run(new String[] {"authority"}, Map.of());
        assertThat(status).isEqualTo(64);
        assertThat(err()).contains("Usage: onlink authority", "init", "sign", "show");
    }
}
