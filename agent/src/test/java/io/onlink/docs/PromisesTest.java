package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Every promise in promises.txt names at least one test, and all named tests and claims exist. This does not run them. */
class PromisesTest {
    private static final Path REPOSITORY = Path.of("..");
    private static final Pattern METHOD = Pattern.compile("[A-Z]\\w*\\.[a-z]\\w*");
    private static final Pattern STEP = Pattern.compile("(?m)^ *step \"");

    @Test
    void everyPromiseHasATest() {
        List<List<String>> promises = blocks();
        assertThat(promises).hasSizeGreaterThan(50);
        for (List<String> promise : promises) {
            assertThat(promise).hasSizeGreaterThanOrEqualTo(3);
            assertThat(promise.get(1)).startsWith("  promise: ");
            assertThat(promise.subList(2, promise.size())).allMatch(line -> line.startsWith("  test: "));
        }
    }

    @Test
    void everyNamedTestExists() {
        Map<String, List<Class<?>>> classes = testClasses();
        for (String test : tests()) {
            if (METHOD.matcher(test).matches()) {
                int dot = test.indexOf('.');
                assertThat(classes.getOrDefault(test.substring(0, dot), List.of()).stream()
                                .flatMap(type -> Arrays.stream(type.getDeclaredMethods())))
                        .as(test)
                        .anyMatch(method -> isTest(method) && method.getName().equals(test.substring(dot + 1)));
            }
        }
    }

    @Test
    void everyNamedStepMakesItsClaim() throws IOException {
        for (String test :
                tests().stream().filter(METHOD.asMatchPredicate().negate()).toList()) {
            String[] parts = test.split(" \\| ", -1);
            if (parts[0].startsWith("world ")) {
                String heading = parts[0].substring("world ".length()) + "]";
                assertThat(Files.readString(REPOSITORY.resolve("lab/fixed-worlds"))
                                .split("\n\\[", -1))
                        .as(test)
                        .anyMatch(world -> world.startsWith(heading) && world.contains(parts[1]));
                continue;
            }
            if (parts.length == 2) {
                assertThat(Files.readAllLines(REPOSITORY.resolve("lab/measure").resolve(parts[0])))
                        .as(test)
                        .anyMatch(line -> line.matches(".*(die \"|claim \"|FAILED: ).*") && line.contains(parts[1]));
                continue;
            }
            assertThat(parts).as("SCENARIO | STEP | CLAIM").hasSize(3);
            String script = Files.readString(REPOSITORY.resolve("lab/scenarios").resolve(parts[0]));
            assertThat(STEP.splitAsStream(script)
                            .filter(step -> step.startsWith(parts[1]))
                            .flatMap(String::lines))
                    .as(test)
                    .anyMatch(line -> line.matches(" *(claim|reports).*") && line.contains(parts[2]));
        }
    }

    private static List<List<String>> blocks() {
        try {
            return Arrays.stream(Files.readString(Path.of("src", "test", "resources", "promises.txt"))
                            .split("\n\n", -1))
                    .map(block ->
                            block.lines().filter(line -> !line.startsWith("#")).toList())
                    .filter(block -> !block.isEmpty())
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> tests() {
        return blocks().stream()
                .flatMap(List::stream)
                .filter(line -> line.startsWith("  test: "))
                .map(line -> line.substring("  test: ".length()))
                .toList();
    }

    private static boolean isTest(Method method) {
        return (method.isAnnotationPresent(Test.class) || method.isAnnotationPresent(ParameterizedTest.class))
                && !method.isAnnotationPresent(Disabled.class)
                && !method.getDeclaringClass().isAnnotationPresent(Disabled.class);
    }

    /** The test classes by simple name, which several packages may use. */
    private static Map<String, List<Class<?>>> testClasses() {
        Path root = Path.of("src", "test", "java");
        try (Stream<Path> files = Files.walk(root)) {
            return files.map(file -> root.relativize(file).toString())
                    .filter(file -> file.matches(".*(Test|IT)\\.java"))
                    .map(file ->
                            file.substring(0, file.length() - ".java".length()).replace('/', '.'))
                    .<Class<?>>map(PromisesTest::load)
                    .collect(Collectors.groupingBy(Class::getSimpleName));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, PromisesTest.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }
}
