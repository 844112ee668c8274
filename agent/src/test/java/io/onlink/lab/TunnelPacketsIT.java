package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code lab/scenarios/packets}, which has a row for each way in which traffic travels. */
@Tag("uml")
class TunnelPacketsIT {
    @Test
    void restartLosesNoPacketWithoutNftables() throws Exception {
        assertThat(IpipKernel.run("packets-tc", "lab/scenarios/packets", "tc"))
                .containsPattern("All \\d+ claims are true");
    }

    @Test
    @Tag("full-kernel")
    void restartLosesNoPacketOnAnyCarrier() throws Exception {
        assertThat(IpipKernel.run("packets", "lab/scenarios/packets")).containsPattern("All \\d+ claims are true");
    }
}
