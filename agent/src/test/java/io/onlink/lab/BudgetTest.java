package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The budget, the shards and the check for tests without a row in {@code lab/all}. */
@Tag("uml") // deploy/test installs Python for that tag
class BudgetTest {
    private static final String TABLE = """
            | commit | 100 |
            | `one` | commit | guard | 90 | 60 | `true` | - |
            | `two` | %s | guard | %s | %s | `true` | - |
            """;

    @TempDir
    private Path work;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            commit  | 40 | 0:
            commit  | 41 | 1: failed: the tier commit needs 101 s
            commit  | ~1 | 1: failed: the row two has only an estimate
            release | 99999 | 0:
            """)
    void checkDemandsMeasuredTimesWithinTheBudget(String tier, String cpu, String result) throws IOException {
        assertThat(budget("check", TABLE.formatted(tier, "50", cpu))).startsWith(result);
    }

    @Test
    void checkDemandsABudgetForTheTierCommit() throws IOException {
        String table = TABLE.formatted("release", "50", "1").replace("| commit | 100 |", "");
        assertThat(budget("check", table)).startsWith("1: failed: the tier commit has no budget");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            commit  | 1 of 2 | The tier's budget is 100 s.
            release | 1 of 1 | The tier has no budget.
            """)
    void measuredTimeIsPrintedBesideTheBudget(String tier, String rows, String budget) throws IOException {
        Files.writeString(Files.createDirectory(work.resolve("two")).resolve("times"), "200 90 1.05 1.05");

        assertThat(budget("compare", TABLE.formatted(tier, "50", "10")))
                .contains("Tier " + tier + ", " + rows + " rows: 90 s of CPU time here, and 30 s converted."
                        + " The table has 10 s. " + budget);
    }

    /** Each case deletes a text from a copy of the real table. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            lab/scenarios/turnover   ; lab/scenarios/turnover has no row
            lab/worlds lan(?=`)      ; lab/worlds lan has no row
            right-container          ; the part right-container of lab/scenarios/fast-path has no row
            (?<=keys )authority(?=`) ; the part authority of lab/scenarios/keys has no row
            (?<=peer )gre\\b          ; the part gre of lab/scenarios/carrier-guard has no row
            """)
    void checkNamesATestThatIsInNoTier(String deleted, String fault) throws IOException {
        Netns.run("cp", "-r", "../lab", work.toString());
        Files.createDirectories(work.resolve("agent/src/main/java/io/onlink/feature"));
        Path table = work.resolve("lab/rows.md");
        Files.writeString(table, Files.readString(table).replaceAll(deleted, ""));

        assertThat(Netns.ended(work.resolve("lab/all").toString(), "--check")).startsWith("1: failed: " + fault);
    }

    @ParameterizedTest
    @CsvSource({"70 30 0.35 0.35", "200 90 1.05 1.05"})
    void slowerMachineRecordsTheSameTime(String times) throws IOException {
        Files.writeString(Files.createDirectory(work.resolve("two")).resolve("times"), times);

        assertThat(budget("record", TABLE.formatted("commit", "~50", "~10"))).startsWith("0: ");
        assertThat(work.resolve("rows.md")).hasContent(TABLE.formatted("commit", "70", "30"));
    }

    private String budget(String action, String table) throws IOException {
        Path file = Files.writeString(work.resolve("rows.md"), table);
        return Netns.ended("/usr/bin/python3", "../lab/lib/budget.py", action, file.toString(), work.toString(), "two");
    }

    @Test
    void eachRowIsInExactlyOneShard() {
        assertThat(Stream.of("1/2", "2/2").flatMap(BudgetTest::rows))
                .contains("readme")
                .containsExactlyInAnyOrderElementsOf(rows("1/1").toList());
    }

    private static Stream<String> rows(String shard) {
        return Netns.run("../lab/all", "--list", "--shard", shard, "commit").lines();
    }
}
