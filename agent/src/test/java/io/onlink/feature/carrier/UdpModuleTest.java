package io.onlink.feature.carrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class UdpModuleTest {
    @Test
    void lateModuleRestartsTheAgent() {
        AtomicBoolean loaded = new AtomicBoolean();
        AtomicInteger restarts = new AtomicInteger();
        UdpModule module = new UdpModule(loaded::get, restarts::incrementAndGet);
        PassReport pass =
                Reports.of("timer", 0, null, Status.STARTING, new PassReport.Members(0, 0, 0, 0), false, List.of());
        module.afterPass(pass);
        assertThat(restarts).hasValue(0);
        loaded.set(true);
        module.afterPass(pass);
        assertThat(restarts).hasValue(1);
    }
}
