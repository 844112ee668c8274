package io.onlink;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysFalse;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.Architectures;
import io.onlink.command.client.Printout;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.loop.Newcomers;
import io.onlink.feature.subnet.SubnetAckCodec;
import io.onlink.feature.subnet.SubnetAnswers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests enforce the package structure that docs/internals/architecture.md describes. */
class ArchitectureTest {
    /**
     * These are the production classes as the compiler wrote them. A later build step rewrites their lambdas, and
     * ArchUnit cannot see what a rewritten lambda does.
     */
    private static final JavaClasses MAIN = new ClassFileImporter()
            .importPath(Main.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .getPath()
                    .replaceAll("desugared/$", "classes/"));

    /**
     * The layers are listed from top to bottom, as in docs/internals/architecture.md. A package may use only the
     * packages after it in this list.
     */
    private static final List<String> LAYERS = List.of(
            "daemon", "cli", "control", "host", "feature", "extension", "command", "observe", "core", "linux", "base");

    private static final Path SOURCES = Path.of("src", "main", "java", "io", "onlink");

    /** The decisions of these features are pure code. A new class in their folders is checked unless it is listed. */
    private static final DescribedPredicate<JavaClass> DECISIONS = resideInAnyPackage(
                    "io.onlink.feature.grants", "io.onlink.feature.lan", "io.onlink.feature.subnet")
            .and(DescribedPredicate.describe(
                    "are not listed",
                    type -> !List.of(
                                    "AutoSubnet",
                                    "GrantAdvice",
                                    "GrantFiles",
                                    "GrantReport",
                                    "LanReport",
                                    "SubnetSearch",
                                    "TokenReport",
                                    "TokenSummary")
                            .contains(fileOf(type))));

    /** These decisions also send their results, but only through the interface of gossip. */
    private static final DescribedPredicate<JavaClass> ANSWERS =
            belongToAnyOf(SubnetAnswers.class, SubnetAckCodec.class);

    private static final List<String> CLIENTS =
            List.of("AgentClient", "JobClient", "NamesClient", "ServicesClient", "SettingsClient", "WorkloadClient");
    private static final Path PAGE = Path.of("..", "docs", "internals", "architecture.md");

    /** Commands run this code: that of the core's commands, the shared tools, and each feature's folder "command". */
    private static final DescribedPredicate<JavaClass> COMMAND_CODE =
            resideInAnyPackage("io.onlink.cli..", "..command..");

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
        String page = Files.readString(PAGE);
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
                        .filter(name -> !name.isEmpty()))
                .containsExactlyInAnyOrder("Main", "package-info");
    }

    /** The second pattern treats each feature with its commands as one folder, so no two import each other. */
    @ParameterizedTest
    @ValueSource(strings = {"io.onlink.(**)", "io.onlink.(*).(*).."})
    void packagesHaveNoCycles(String packages) {
        slices().matching(packages).should().beFreeOfCycles().check(MAIN);
    }

    /** A part that is found by its class can be missing at run time. The wiring passes parts as arguments instead. */
    @Test
    void noPartIsLookedUpByItsClass() {
        noMethods()
                .that()
                .areDeclaredInClassesThat()
                .resideInAnyPackage("io.onlink.daemon..", "io.onlink.control..", "io.onlink.extension..")
                .should()
                .haveRawParameterTypes(Class.class)
                .check(MAIN);
    }

    /** The agent faces the network, and most commands run as root. So the agent must run none of the commands' code. */
    @Test
    void agentUsesNoCodeOfCommands() {
        assertThat(MAIN.stream()
                        .filter(type -> !COMMAND_CODE.test(type))
                        .filter(type -> type.getDirectDependenciesFromSelf().stream()
                                .anyMatch(use -> COMMAND_CODE.test(use.getTargetClass())))
                        .map(ArchitectureTest::fileOf)
                        .distinct())
                .containsExactlyInAnyOrder("CdsWarmup", "Main");
    }

    /**
     * The packages and classes named in this test must use the tunnel endpoint that the agent has chosen for a peer,
     * and not {@code Peer.nodeIp()}. The latter identifies the peer, but the peer may be reached at another address.
     */
    @Test
    void consumersOfThePlanIgnoreNodeIps() {
        noClasses()
                .that()
                .resideInAnyPackage("..guard.rules", "..encryption.ipsec", "..path.probe", "..feature.hostcheck")
                .or()
                .haveNameMatching(".*\\.(DesiredTable|CarrierChoice).*")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "Peer.nodeIp",
                        access -> access.getTarget().getFullName().equals("io.onlink.core.mesh.Peer.nodeIp()")))
                .check(MAIN);
    }

    @Test
    void coreAndKernelKnowNoFeature() {
        noClasses()
                .that()
                .resideInAnyPackage("io.onlink.core..", "io.onlink.linux..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.onlink.feature..")
                .check(MAIN);
    }

    @Test
    void gossipKnowsNoTunnel() {
        noMethods()
                .that()
                .areDeclaredInClassesThat()
                .resideInAPackage("..core.gossip..")
                .should()
                .haveNameMatching("(?i).*tunnel.*")
                .check(MAIN);
    }

    @Test
    void eachFileHasANameOfItsOwn() {
        assertThat(topLevel().map(JavaClass::getSimpleName)).doesNotHaveDuplicates();
    }

    /**
     * A package must have fewer than 25 files. The package of the SWIM gossip protocol is exempt, because it is one
     * state machine whose parts no other package may use.
     */
    @Test
    void noFolderIsCrowded() {
        assertThat(topLevel()
                        .filter(type -> !type.getPackageName().endsWith(".swim"))
                        .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting())))
                .allSatisfy((folder, files) -> assertThat(files).as(folder).isLessThan(25));
    }

    private static Stream<JavaClass> topLevel() {
        return MAIN.stream()
                .filter(type -> type.isTopLevelClass() && !type.getSimpleName().equals("package-info"));
    }

    /**
     * The code that probes the paths to peers and chooses a fallback tunnel type must also run in the simulation tests,
     * which have a virtual clock and no real network.
     */
    @Test
    void pathsHaveNoSocketOrClock() {
        noClasses()
                .that()
                .resideInAnyPackage("..path.probe", "..path.fallback")
                .or()
                .haveNameMatching(".*\\.Path(s|Table|Problems)")
                .should()
                .accessTargetWhere(
                        DescribedPredicate.describe(
                                "a socket, file, thread or clock",
                                access -> access.getTarget()
                                        .getFullName()
                                        .matches(
                                                "java\\.(net|nio\\.file|nio\\.channels|lang\\.Thread|lang\\.System\\.nanoTime).*|io\\.onlink\\.linux\\.(?!model).*")))
                .check(MAIN);
    }

    /** The packages listed in this test must not read files, open sockets or start threads. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "base.inet",
                "base.message",
                "linux.model",
                "core.status",
                "core.mesh..",
                "core.route..",
                "core.gossip.swim",
                "feature.guard.rules"
            })
    void pureCodeDoesNoInputOrOutput(String name) {
        checkPure(resideInAPackage("io.onlink." + name), alwaysFalse());
    }

    @Test
    void decisionsOfFeaturesDoNoInputOrOutput() {
        DescribedPredicate<JavaClass> pure = DECISIONS.and(not(ANSWERS));
        checkPure(pure, pure);
        checkPure(ANSWERS, DECISIONS.or(belongToAnyOf(Membership.class, Newcomers.class, FrameType.class)));
    }

    private static void checkPure(DescribedPredicate<JavaClass> which, DescribedPredicate<JavaClass> alsoAllowed) {
        classes()
                .that(which)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "java.lang..",
                                "java.util..",
                                "java.time..",
                                "java.security..",
                                "java.nio",
                                "java.nio.charset",
                                "org.jspecify..",
                                "..base.inet",
                                "..base.key",
                                "..base.message",
                                "..linux.model",
                                "..core.mesh..",
                                "..core.route..",
                                "..core.status",
                                "..core.gossip.swim",
                                "..guard.rules")
                        .or(alsoAllowed))
                .check(MAIN);
    }

    @Test
    void keyExchangeDoesNoInputOrOutput() {
        noClasses()
                .that()
                .resideInAPackage("..encryption.ipsec")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.net..", "java.nio.file..", "java.nio.channels..", "org.slf4j..")
                .check(MAIN);
    }

    @ParameterizedTest
    @CsvSource({
        "jnr..,              io.onlink.linux..",
        "io.atomix..,        io.onlink.core.gossip",
        "io.onlink.proto..,  io.onlink.[core.gossip|feature.rotation.protocol|feature.path.fallback"
                + "|feature.report|feature.meshsettings]..",
        "org.bouncycastle.., io.onlink.[base.crypto|base.key|feature.encryption.ipsec]",
        "io.micrometer..,    io.onlink.observe.metrics",
        "io.prometheus..,    io.onlink.observe.metrics",
        "com.fasterxml..,    io.onlink.[base.http|feature.workload]",
        "picocli..,          io.onlink.cli",
        "org.snakeyaml..,    io.onlink.base.config",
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
                .resideOutsideOfPackages("..core.gossip..", "..base.http", "..base.thread")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(MAIN);
    }

    /**
     * Only the package base.thread may start threads and asynchronous tasks, with three exceptions. LineQueue must not
     * depend on that package, so it writes the log on a plain thread, whose failure still ends the agent. MeshApi and
     * PingPage return their futures to the HTTP class Router, which handles failed futures.
     */
    @Test
    void onlyTheThreadPackageStartsThreadsAndTasks() {
        assertThat(users(ArchitectureTest::startsTask))
                .containsExactly("EventLoops", "FatalErrors", "LineQueue", "MeshApi", "PingPage", "Worker");
    }

    private static boolean startsTask(AccessTarget target) {
        JavaClass owner = target.getOwner();
        String name = target.getName();
        if (owner.isAssignableTo(Thread.class) || owner.isAssignableTo(Timer.class)) {
            return name.matches("<init>|setUncaughtExceptionHandler");
        }
        if (owner.isAssignableTo(ExecutorService.class)) {
            return name.matches("<init>|commonPool|(lazyE|e)xecute.*|submit|schedule.*|invoke.*");
        }
        if (owner.isAssignableTo(CompletionStage.class) || owner.isAssignableTo(Future.class)) {
            return name.matches("(then|when|handle|exceptionally|run|addListener).*|.*(Async|Either|Executor)");
        }
        return owner.isAssignableTo(Executors.class) || owner.isAssignableTo(ThreadFactory.class);
    }

    @Test
    void unexpectedExceptionsAreCaughtOnlyToReportThem() {
        assertThat(MAIN.stream()
                        .flatMap(type -> type.getCodeUnits().stream())
                        .filter(ArchitectureTest::catchesUnexpected)
                        .map(method -> fileOf(method.getOwner()) + "." + method.getName()))
                .containsExactlyInAnyOrder(
                        // The next three methods may catch any exception, because they end the agent or rethrow it.
                        "Main.run",
                        "FatalErrors.run",
                        "Resources.close",
                        // The next method may catch any exception from a check of the host's configuration, because it
                        // reports the exception to the user.
                        "HostChecks.check",
                        // The next eight methods may catch any exception, because they drop only the packet or request
                        // that caused it, and have InputFaults count and log it.
                        "GossipSocket.read",
                        "Transport.message",
                        "GossipMember.read",
                        "ProbeSocket.read",
                        "EspReconciler.advanceOrDrop",
                        "Router.respond",
                        "Requests.answer",
                        "Connection.contain",
                        // The next method may catch any exception from reading metrics, because it logs the exception
                        // and keeps the metrics' previous values.
                        "AgentMetrics.read");
    }

    private static boolean catchesUnexpected(JavaCodeUnit method) {
        // For try-with-resources, the compiler catches Throwable and throws it again.
        boolean closes = method.getMethodCallsFromSelf().stream()
                .anyMatch(call -> call.getName().equals("addSuppressed"));
        String unexpected = "Error|Exception|RuntimeException" + (closes ? "" : "|Throwable");
        return method.getTryCatchBlocks().stream()
                .flatMap(block -> block.getCaughtThrowables().stream())
                .anyMatch(caught -> caught.getSimpleName().matches(unexpected));
    }

    /**
     * Only the classes listed in this test may sleep: they wait for another process, repeat a command or limit a rate.
     * All other classes wait for events.
     */
    @Test
    void onlyListedClassesSleep() {
        assertThat(users(target -> target.getFullName().matches("java\\..*\\.(sleep|park\\w*)\\(.*")))
                .containsExactly(
                        "AgentCommands",
                        "AgentWait",
                        "Cluster",
                        "Doctor",
                        "DrainCommand",
                        "EncryptionThread",
                        "Farewell",
                        "KeyJob",
                        "NamespaceLock",
                        "PingCommands",
                        "Preparation",
                        "RouteChanges",
                        "RunControl",
                        "SettingsLock",
                        "Throttle");
    }

    /**
     * Routing decisions must not depend on the wall clock, because it can jump. The classes listed in this test use it
     * for dates that people read, and for the expiry of join tokens.
     */
    @Test
    void onlyListedClassesReadTheWallClock() {
        String reads =
                "java\\.(lang\\.System\\.currentTimeMillis|time\\.\\w+\\.now|time\\.(Clock|InstantSource)\\.(instant|millis)"
                        + "|util\\.(Date|\\w*Calendar)\\.(<init>|getInstance))\\(.*";
        assertThat(users(target -> target.getFullName().matches(reads)))
                .containsExactly(
                        "Cluster",
                        "Encryption",
                        "History",
                        "HostRegister",
                        "KeyReloader",
                        "PassMetrics",
                        "Rotations",
                        "TokenGate",
                        "TokenReport",
                        "TokenSetup",
                        "Tokens");
    }

    @Test
    void onlyTheClientsKnowTheAgentsPages() throws IOException {
        assertThat(sourcesWith("(^cli|(^|.*/)command)/.*", "/v1/|\"/(livez|readyz|metrics)"))
                .containsExactlyElementsOf(CLIENTS);
        assertThat(users(target -> fileOf(target.getOwner()).equals("AgentClient")
                        && target.getName().matches("value.*|job|page|parse|post.*|tryGet")))
                .containsExactlyElementsOf(CLIENTS);
        assertThat(users(target -> fileOf(target.getOwner()).equals("ControlClient")))
                .containsExactly("AgentClient", "CdsWarmup", "ControlClient");
    }

    /**
     * Only the classes listed in this test pass text to a shell, directly or by writing a script that undoes their
     * changes to the host. That text comes from settings and other parsed values, and never from a response of the
     * agent's API.
     */
    @Test
    void noAnswerOfTheAgentReachesAShell() throws IOException {
        assertThat(users(target -> target.getFullName().matches(".*\\.(Programs\\.shell|Undo\\.note)\\(.*")))
                .containsExactly(
                        "AuthorizedKeys",
                        "DockerNetwork",
                        "DoctorChecks",
                        "Firewalld",
                        "NetworkManagers",
                        "PodmanNetwork",
                        "Service",
                        "Ufw")
                .doesNotContainAnyElementsOf(
                        users(target -> target.getFullName().startsWith("io.onlink.command.client.")
                                        || CLIENTS.contains(fileOf(target.getOwner()))
                                        || fileOf(target.getOwner()).matches("KeyJob|ServiceFacts"))
                                .toList());
        assertThat(users(target -> target.getFullName().matches("java\\.lang\\.(ProcessBuilder\\.|Runtime\\.exec).*")))
                .containsExactly("Programs");
        assertThat(sourcesWith(".*", "\\(\\s*\"(/\\w+/)*((ba|da)?sh|rm|install)\","))
                .containsExactly("Programs", "Undo");
    }

    /**
     * The command-line client must do nothing but print the free-form text that it gets from the agent's API. Otherwise
     * that text could reach a class that runs shell commands.
     */
    @Test
    void textForPeopleIsOnlyPrinted() {
        assertThat(MAIN.get(Printout.class).getMethod("text").getAccessesToSelf())
                .extracting(access -> access.getOrigin().getName())
                .containsOnly("coloured");
        assertThat(topLevel()
                        .filter(type -> CLIENTS.contains(fileOf(type)))
                        .flatMap(type -> type.getMethods().stream()))
                .filteredOn(method -> method.getModifiers().contains(JavaModifier.PUBLIC)
                        && method.getReturnType().getName().contains("java.lang.String"))
                .extracting(JavaCodeUnit::getName)
                .containsOnly("names", "objectionToTrial", "settingsOfMembers", "toString");
    }

    private static List<String> sourcesWith(String paths, String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> SOURCES.relativize(file).toString().matches(paths))
                    .filter(file -> Pattern.compile(pattern)
                            .matcher(String.join("\n", lines(file)))
                            .find())
                    .map(file -> file.getFileName().toString().replace(".java", ""))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the sorted names of the source files that call a method or constructor that {@code target} accepts. */
    private static Stream<String> users(Predicate<AccessTarget> target) {
        return MAIN.stream()
                .filter(type ->
                        type.getCodeUnitAccessesFromSelf().stream().anyMatch(access -> target.test(access.getTarget())))
                .map(ArchitectureTest::fileOf)
                .distinct()
                .sorted();
    }

    private static String fileOf(JavaClass type) {
        return type.getName().replaceAll(".*\\.|\\$.*", "");
    }

    /** Without a locale, which is common on servers, Java 17 prints non-ASCII characters as question marks. */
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

    @Test
    void onlyOnePackageTalksToKubernetes() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..feature.kubernetes")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net.http..", "javax.net.ssl..")
                .check(MAIN);
    }
}
