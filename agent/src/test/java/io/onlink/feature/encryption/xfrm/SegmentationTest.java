package io.onlink.feature.encryption.xfrm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SegmentationTest {
    @ParameterizedTest
    @CsvSource({"esp4/initstate, false", "esp4/initstate esp4_offload/initstate, true", "ipip/initstate, true"})
    void offloadStaysOnlyIfTheKernelSurelyLacksEspOffload(String files, boolean corrupts, @TempDir Path modules)
            throws IOException {
        for (String file : files.split(" ", -1)) {
            Files.createDirectories(modules.resolve(file));
        }

        assertThat(Segmentation.mayCorruptEsp(modules)).isEqualTo(corrupts);
    }
}
