package io.onlink.observe.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks a scrape with all series by Prometheus' own linter. */
@Tag("netns")
class PromtoolIT {
    @TempDir
    private Path directory;

    @Test
    void promtoolAcceptsAScrape() throws IOException, InterruptedException {
        AgentMetrics metrics = Scrapes.withEverySeries(new AgentMetrics("0.9.0", "0123456789ab", 1));
        Path page = Files.writeString(directory.resolve("page"), metrics.scrape("text/plain;version=0.0.4"));
        Process promtool = new ProcessBuilder(promtool(), "check", "metrics")
                .redirectInput(page.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEmpty();
        assertThat(promtool.waitFor()).isZero();
    }

    /** From the PATH, or from the unpacked package. */
    private static String promtool() {
        String home = System.getProperty("onlink.prometheus", "");
        return Stream.concat(
                        Stream.of(home).filter(text -> !text.isEmpty()).map(text -> text + "/usr/bin"),
                        Stream.of(System.getenv("PATH").split(":", -1)))
                .map(place -> Path.of(place, "promtool"))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElseThrow(() -> new AssertionError("promtool is missing: install Debian's package prometheus"));
    }
}
