package io.onlink.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Report;
import io.onlink.feature.grants.TokenReport;
import io.onlink.feature.grants.TokenSummary;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantList;
import io.onlink.feature.grants.command.Holder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The current code reads what release 0.7.0 has stored, and writes the same bytes. */
class Released070FormatsTest {
    private static final String TOKENS = "a20fd572 web-*,8cb9e07f job-*";

    @TempDir
    private Path directory;

    @Test
    void drainSurvivesAnUpgrade() {
        List<String> drained =
                ListFile.drained(StateDirectory.of(Recorded070.STATE)).last();
        assertThat(drained).containsExactly("*", "web");

        ListFile.drained(StateDirectory.of(directory)).keepNow(drained);
        assertSameBytes("drained");
    }

    @Test
    void agentReportsTheStoredJoinTokens() {
        InstantSource clock = InstantSource.fixed(Instant.parse("2054-05-21T20:50:29Z"));
        assertThat(new TokenReport(Recorded070.STATE, clock).addTo(Map.of())).containsEntry(Report.TOKENS, TOKENS);

        List<TokenSummary> tokens = TokenSummary.file(Recorded070.STATE).last();
        TokenSummary.file(directory).keepNow(tokens);
        assertSameBytes("tokens");
    }

    @Test
    void authorityRemembersRevokedAndOutdatedGrants() throws Exception {
        GrantList list = new AuthorityDirectory(Recorded070.STATE).read();
        assertThat(list.valid()).map(Holder::name).containsExactly("h1");

        new AuthorityDirectory(directory).write(list);
        assertSameBytes("grants");
        assertSameBytes("ended");
    }

    private void assertSameBytes(String file) {
        assertThat(directory.resolve(file)).hasSameBinaryContentAs(Recorded070.STATE.resolve(file));
    }
}
