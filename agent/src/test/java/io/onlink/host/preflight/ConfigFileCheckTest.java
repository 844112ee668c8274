package io.onlink.host.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.feature.grants.AuthorityKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileCheckTest {
    @TempDir
    private Path directory;

    private final AuthorityKey.Files authority = AuthorityKey.generate();

    @BeforeEach
    void goodFiles() throws IOException {
        write("key", MeshKey.newText(new SecureRandom()) + "\n", "rw-------");
        write("authority.pub", authority.publicPem(), "rw-r--r--");
        grantFor("b");
    }

    private void write(String name, String text, String mode) throws IOException {
        Path file = directory.resolve(name);
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private void grantFor(String name) throws IOException {
        Grant grant = new Grant(name, List.of(Ipv4.parse("172.16.165.244")), List.of(Prefix.parse("10.42.2.0/24")));
        write("grant", AuthorityKey.parse(authority.privatePem()).sign(grant).base64() + "\n", "rw-r--r--");
    }

    private List<String> problems(String... more) throws Exception {
        Path none = Files.writeString(directory.resolve("onlink.yaml"), "");
        List<String> flags = new ArrayList<>(List.of("--node-name=b", "--subnet=10.42.2.0/24", "--config=" + none));
        for (String file : List.of("key-file=key", "authority=authority.pub", "grant=grant")) {
            flags.add("--" + file.replace("=", "=" + directory + "/"));
        }
        flags.addAll(List.of(more));
        Config config = FreshHost.reader().read(flags, Map.of());
        return ConfigFileCheck.problems(config, config.nodeIp()).stream()
                .map(problem -> problem.replace(directory + "/", ""))
                .toList();
    }

    @Test
    void goodFilesHaveNoProblems() throws Exception {
        assertThat(problems()).isEmpty();
        assertThat(problems("--node-ip=172.16.165.244")).isEmpty();
    }

    @Test
    void missingFilesAreNamed() throws Exception {
        Files.delete(directory.resolve("key"));
        Files.delete(directory.resolve("grant"));
        assertThat(problems())
                .hasSize(2)
                .satisfies(lines -> assertThat(lines.get(0)).startsWith("key file key: does not exist"))
                .satisfies(lines -> assertThat(lines.get(1)).isEqualTo("grant: grant cannot be read: no such file"));
    }

    @Test
    void aGrantForAnotherNodeIsReported() throws Exception {
        assertThat(problems("--node-ip=172.16.165.7"))
                .singleElement()
                .asString()
                .startsWith("grant: grant: the grant is for node IP [172.16.165.244], not 172.16.165.7");
        grantFor("c");
        assertThat(problems()).singleElement().asString().startsWith("grant: grant: the grant is for node c");
    }
}
