package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code lab/scenarios/require}: a lost peer and a deleted key, with real ESP. */
@Tag("uml")
@Tag("slow")
class RequireIT {
    @Test
    void nothingLeaksAndADeletedKeyExpels() throws Exception {
        assertThat(IpipKernel.run("require", "lab/scenarios/require")).containsPattern("All \\d+ claims are true");
    }
}
