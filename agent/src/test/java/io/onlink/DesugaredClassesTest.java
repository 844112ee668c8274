package io.onlink;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All unit tests run on the classes that {@code src/build/Desugar.java} writes. This one covers code that none runs. */
class DesugaredClassesTest {
    @Test
    void allPassTheVerifierAndGenerateNoLambda() throws Exception {
        Path root = Path.of(
                Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (Stream<Path> files = Files.walk(root)) {
            assertThat(files.filter(file -> file.toString().endsWith(".class")))
                    .isNotEmpty()
                    .allSatisfy(file -> {
                        String name = root.relativize(file)
                                .toString()
                                .replace(".class", "")
                                .replace('/', '.');
                        // Reflection links the class, and linking verifies it.
                        var unused = Class.forName(name, false, Main.class.getClassLoader())
                                .getDeclaredMethods();
                        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                                .doesNotContain("metafactory");
                    });
        }
    }
}
