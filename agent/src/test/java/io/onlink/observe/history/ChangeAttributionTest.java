package io.onlink.observe.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeAttributionTest {
    private static final Prefix DST = Prefix.parse("10.42.2.0/24");
    private static final Prefix OTHER = Prefix.parse("10.42.3.0/24");
    private static final long SECOND = 1_000_000_000;

    @TempDir
    private Path proc;

    private ChangeAttribution attribution = new ChangeAttribution();

    @BeforeEach
    void aProcess() throws IOException {
        Files.createDirectories(proc.resolve("4321"));
        Files.writeString(proc.resolve("4321/comm"), "systemd-network\n");
        attribution = new ChangeAttribution(proc);
    }

    @Test
    void aRunningProcessIsNamed() {
        attribution.changed(DST, 4321, 0);
        assertThat(attribution.of(DST, SECOND)).map(Object::toString).hasValue("systemd-network (pid 4321)");
        assertThat(attribution.of(OTHER, SECOND)).isEmpty();
    }

    @Test
    void anEndedProcessIsANumber() {
        attribution.changed(DST, 99, 0);
        assertThat(attribution.of(DST, SECOND)).map(Object::toString).hasValue("process 99 (ended or hidden)");
    }

    /** Changes by `ip link set tunl0 down` and by sysctl have port 0 too. */
    @Test
    void portZeroIsTheKernel() {
        attribution.changed(null, 0, 1);
        assertThat(attribution.of(DST, SECOND)).isEmpty();
    }

    @Test
    void kernelChangesHideNoProgram() {
        attribution.changed(DST, 4321, 0);
        attribution.changed(null, 0, 1);
        assertThat(attribution.of(DST, SECOND))
                .map(ChangeAttribution.Program::port)
                .hasValue(4321L);
    }

    @Test
    void theLatestUnexplainedChangeCounts() {
        attribution.changed(DST, 4321, 0);
        assertThat(attribution.of(DST, 1)).map(ChangeAttribution.Program::port).hasValue(4321L);
        attribution.changed(null, 99, SECOND);
        assertThat(attribution.of(DST, 2 * SECOND))
                .map(ChangeAttribution.Program::port)
                .hasValue(99L);
        attribution.changed(DST, 4321, 3 * SECOND);
        assertThat(attribution.of(DST, 4 * SECOND))
                .map(ChangeAttribution.Program::port)
                .hasValue(4321L);
    }

    @Test
    void aChangeExplainsOnlyOnePass() {
        attribution.changed(null, 4321, 0);
        assertThat(attribution.of(DST, SECOND)).isPresent();
        assertThat(attribution.of(OTHER, SECOND)).isPresent();
        assertThat(attribution.of(DST, SECOND + 1)).isEmpty();
    }

    @Test
    void oldChangesExplainNothing() {
        attribution.changed(DST, 4321, 0);
        assertThat(attribution.of(DST, 11 * SECOND)).isEmpty();
    }

    @Test
    void manyChangesLookUpTheirProcessOnce() throws IOException {
        attribution.changed(DST, 4321, 0);
        Files.delete(proc.resolve("4321/comm"));
        for (int i = 0; i < ChangeAttribution.MAX_CHANGES; i++) {
            attribution.changed(Prefix.parse("10." + i / 256 + "." + i % 256 + ".0/24"), 4321, i);
        }
        assertThat(attribution.of(Prefix.parse("10.0.5.0/24"), SECOND))
                .map(Object::toString)
                .hasValue("systemd-network (pid 4321)");
        assertThat(attribution.of(DST, SECOND)).isEmpty();
    }
}
