package io.onlink.feature.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ForeignCniFileTest {
    static Stream<String> damaged() {
        return Stream.of(
                "",
                "null",
                "{\"plugins\": [{\"type\": \"istio-cni\"}]}}",
                "[]",
                "{\"plugins\": [{\"type\"",
                "{\"a\": 1, \"a\": 2}",
                "{\"a\":1,\"b\":1,\"c\":1,\"d\":1,\"e\":1,\"f\":1,\"a\":2}",
                "[".repeat(30_000),
                "{\"a\": 1e9999999999}");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("damaged")
    void damagedFileIsReplaced(String text, @TempDir Path directory) throws IOException {
        assertThat(CniFiles.merged(Files.writeString(directory.resolve("file"), text), "{}"))
                .isEqualTo("{}");
    }
}
