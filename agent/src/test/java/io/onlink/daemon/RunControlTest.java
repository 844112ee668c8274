package io.onlink.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.http.Response;
import io.onlink.core.loop.EventQueue;
import io.onlink.extension.LiveConfig;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RunControlTest {
    @Test
    void leaveIsRefusedWhileStopping() throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet", "10.42.1.0/24"), Map.of());
        RunControl control = new RunControl(new LiveConfig(config), new Version("0", "0"), new EventQueue());
        CompletionStage<Response> asked = control.requestLeave();
        control.refuseLeave();
        Response stopping = Response.text(
                503,
                "the agent is already stopping; run 'onlink cleanup' when it has stopped, or 'onlink leave' after its next"
                        + " start");
        assertThat(asked).isCompletedWithValue(stopping);
        assertThat(control.requestLeave()).isCompletedWithValue(stopping);
    }
}
