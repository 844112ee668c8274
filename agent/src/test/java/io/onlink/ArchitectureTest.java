package io.onlink;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.Architectures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Enforces the package structure that docs/architecture.md describes. */
class ArchitectureTest {
    private static final JavaClasses MAIN = new ClassFileImporter()
            .importUrl(Main.class.getProtectionDomain().getCodeSource().getLocation());

    /** From top to bottom, as in docs/architecture.md. A package may use only packages after it in this list. */
    private static final List<String> LAYERS = List.of(
            "daemon", "cli", "observe", "agent", "probe", "host", "state", "gossip", "linux", "ipsec", "guard", "route",
            "mesh", "crypto", "config", "http", "log", "inet");

    @Test
    void packagesUseOnlyPackagesBelowThem() {
        Architectures.LayeredArchitecture layers =
                Architectures.layeredArchitecture().consideringOnlyDependenciesInLayers();
        for (String layer : LAYERS) {
            layers = layers.layer(layer).definedBy("io.onlink." + layer + "..");
        }
        for (int i = 0; i < LAYERS.size(); i++) {
            layers = i == 0
                    ? layers.whereLayer(LAYERS.get(i)).mayNotBeAccessedByAnyLayer()
                    : layers.whereLayer(LAYERS.get(i))
                            .mayOnlyBeAccessedByLayers(LAYERS.subList(0, i).toArray(String[]::new));
        }
        layers.check(MAIN);
    }

    @Test
    void everyPackageHasALayer() {
        List<String> packages = MAIN.stream()
                .map(JavaClass::getPackageName)
                .filter(name -> name.startsWith("io.onlink.") && !name.startsWith("io.onlink.proto"))
                .map(name -> name.split("\\.", -1)[2])
                .distinct()
                .toList();
        assertThat(packages).containsExactlyInAnyOrderElementsOf(LAYERS);
    }

    @Test
    void architecturePageListsLayersInOrder() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "architecture.md"));
        List<Integer> positions = new ArrayList<>();
        for (String layer : LAYERS) {
            int position = page.indexOf("\n  " + layer + "/");
            assertThat(position).as(layer).isPositive();
            positions.add(position);
        }
        assertThat(positions).isSorted();
    }

    @Test
    void onlyMainIsInTheRootPackage() {
        assertThat(MAIN.stream()
                        .filter(type -> type.getPackageName().equals("io.onlink"))
                        .map(JavaClass::getSimpleName)
                        .filter(name -> !name.isEmpty() && !name.startsWith("Lambdas")))
                .containsExactlyInAnyOrder("Main", "package-info");
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.onlink.(*)..", "io.onlink.(**)"})
    void packagesHaveNoCycles(String packages) {
        slices().matching(packages).should().beFreeOfCycles().check(MAIN);
    }

    /** These packages read no files, open no sockets and start no threads. */
    @ParameterizedTest
    @ValueSource(strings = {"inet", "mesh", "mesh.grant", "route", "guard", "gossip.swim"})
    void pureCodeDoesNoInputOrOutput(String name) {
        classes()
                .that()
                .resideInAPackage("io.onlink." + name)
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java.lang..",
                        "java.util..",
                        "java.time..",
                        "java.security..",
                        "java.nio",
                        "java.nio.charset",
                        "org.jspecify..",
                        "io.onlink.inet",
                        "io.onlink.mesh..",
                        "io.onlink.route",
                        "io.onlink.guard",
                        "io.onlink.gossip.swim")
                .check(MAIN);
    }

    @Test
    void keyExchangeDoesNoInputOrOutput() {
        noClasses()
                .that()
                .resideInAPackage("io.onlink.ipsec")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.net..", "java.nio.file..", "java.nio.channels..", "org.slf4j..")
                .check(MAIN);
    }

    @ParameterizedTest
    @CsvSource({
        "jnr..,              io.onlink.linux..",
        "io.atomix..,        io.onlink.gossip",
        "io.onlink.proto..,  io.onlink.gossip",
        "io.micrometer..,    io.onlink.observe.metrics",
        "io.prometheus..,    io.onlink.observe.metrics",
        "picocli..,          io.onlink.cli",
        "org.snakeyaml..,    io.onlink.config",
    })
    void eachLibraryIsUsedInOnePackage(String library, String user) {
        noClasses()
                .that()
                .resideInAPackage("io.onlink..")
                .and()
                .resideOutsideOfPackages(user, "io.onlink.proto..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .check(MAIN);
    }

    @Test
    void onlyGossipAndHttpUseNetty() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.onlink.gossip", "io.onlink.http")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(MAIN);
    }

    @Test
    void noClassSleepsOrReadsTheWallClock() {
        noClasses().should().callMethod(Thread.class, "sleep", long.class).check(MAIN);
        noClasses().should().callMethod(TimeUnit.class, "sleep", long.class).check(MAIN);
        noClasses().should().callMethod(System.class, "currentTimeMillis").check(MAIN);
        noClasses().should().callMethod(Instant.class, "now").check(MAIN);
    }

    /** Without a locale, which is common on servers, Java 17 prints other characters as question marks. */
    @Test
    void printedTextIsAscii() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
            List<String> nonAscii = files.filter(file -> file.toString().endsWith(".java"))
                    .flatMap(file -> lines(file).stream())
                    .map(String::strip)
                    .filter(line -> !line.startsWith("*") && !line.startsWith("/"))
                    .filter(line -> !line.matches("\\p{ASCII}*"))
                    .toList();
            assertThat(nonAscii).isEmpty();
        }
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
