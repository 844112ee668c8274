package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.feature.grants.AuthorityKey;
import io.onlink.feature.grants.command.AuthorityDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code onlink set --all} must not let a compromised agent choose what the authority signs. */
class LyingAgentTest {
    @TempDir
    Path directory;

    @Test
    void authorityDoesNotSignALeapingSerial() throws IOException {
        try (FakeAgent agent = new FakeAgent(directory)) {
            agent.lies.put("/v1/mesh-settings", "ORPHAN " + (1L << 32) + " 1 00000000\n-\n");

            FakeAgent.Result result = agent.run("set --all access=count");

            assertThat(result.err()).contains("a number of a change that an authority does not sign");
            assertThat(result.status()).isOne();
            assertThat(agent.authority.resolve("settings-signed")).doesNotExist();
        }
    }

    @Test
    void commandsTakeServiceHostsOnlyFromALineOfThePresentAuthority() throws IOException {
        try (FakeAgent agent = new FakeAgent(directory)) {
            String statement = "settings 1 1 00000000 - service-hosts=cache@b";
            String page = "VALID 2 1 00000000\n" + statement + " ";
            AuthorityKey present = new AuthorityDirectory(agent.authority).key();
            AuthorityKey former = AuthorityKey.parse(AuthorityKey.generate().privatePem());

            agent.lies.put("/v1/mesh-settings", page + present.approve(statement));
            assertThat(agent.run("config service-hosts").out()).contains("cache@b");

            agent.lies.put("/v1/mesh-settings", page + former.approve(statement));
            assertThat(agent.run("config").out()).contains("node-name").doesNotContain("cache@b");
        }
    }

    @Test
    void authorityDoesNotSignTheFlagsOfTheAgent() throws IOException {
        try (FakeAgent agent = new FakeAgent(directory)) {
            // A command takes the agent's flags only if its own settings are incomplete.
            Files.writeString(directory.resolve("onlink.yaml"), "run-dir: " + directory + "\n");
            agent.lies.put(
                    "/v1/settings",
                    "\nsubnet\tflag --subnet\t10.50.0.0/24\nkey-file\tflag --key-file\t" + directory.resolve("key")
                            + "\naccess\tflag --access\tcount");

            FakeAgent.Result result =
                    agent.run("set --all access --run-dir=" + directory + " --authority " + agent.authority);

            assertThat(result.err()).contains("the authority does not sign the flags of an agent");
            assertThat(result.status()).isEqualTo(78);
            assertThat(agent.authority.resolve("settings-signed")).doesNotExist();
        }
    }
}
