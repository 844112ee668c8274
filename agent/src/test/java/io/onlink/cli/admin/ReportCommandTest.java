package io.onlink.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReportCommandTest {
    @Test
    void linesOfManyPeersDoNotDisplaceTheOthers() {
        String status = "status ok\n" + "peer b\n".repeat(5000) + "host a rule drops ESP\n";

        assertThat(ReportCommand.shortened(status, ReportCommand::label))
                .isEqualTo(
                        "status ok\n" + "peer b\n".repeat(200) + "host a rule drops ESP\n(4800 more lines like these)");
    }

    @Test
    void shortPartIsWhole() {
        assertThat(ReportCommand.shortened("status ok\npeer b\n", ReportCommand::label))
                .isEqualTo("status ok\npeer b");
    }
}
