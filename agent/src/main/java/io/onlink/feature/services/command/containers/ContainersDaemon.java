package io.onlink.feature.services.command.containers;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.error.NoAnswerException;
import io.onlink.base.thread.Job;
import io.onlink.command.client.AgentClient;
import io.onlink.command.system.HostFiles;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.feature.names.command.ResolverService;
import io.onlink.feature.names.command.RootFiles;
import io.onlink.feature.services.command.ServicesClient;
import io.onlink.feature.workload.RootRequest;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.nft.ContainerChain;
import io.onlink.linux.rtnetlink.BridgePort;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The process of {@code onlink-containers.service}. It runs a {@link ContainerLoop} for each runtime. It also carries
 * out the agent's quick {@link RootRequest}s, so that a new host or instance starts no JVM.
 *
 * <p>The main thread only waits for inotify and a timer. Each part that can wait for another process has a thread of
 * its own, so that a frozen agent or runtime delays nothing else.
 */
public final class ContainersDaemon {
    /** The daemon looks this often, in milliseconds, for a started runtime or agent, and for an ended container. */
    private static final long CHECK_MILLIS = 3000;

    /** The delay before Podman's database is read after a write, because one change takes several writes. */
    private static final Duration GATHER = Duration.ofMillis(20);

    /** {@code onlink status} reports a runtime that leaves a query unanswered for this long. */
    private static final Duration LATE = Duration.ofSeconds(10);

    private final Path runDir = Path.of(Setting.RUN_DIR.defaultText());
    private final AgentClient agent = AgentClient.at(
            new AgentLocation(runDir, Path.of(Setting.STATE_DIR.defaultText()), Setting.TUNNEL.defaultText()));
    private final Job tellAgent = new Job("tell-agent", new ServicesClient(agent)::instancesHaveChanged);
    private final Job tellDnsmasq = new Job("tell-dnsmasq", this::reloadDnsmasq);
    private final Job request = new Job("request", this::serveRequest);
    private final Job stops = new Job("podman-stops", this::findStops);
    private final PodmanStops podmanStops = new PodmanStops();
    private final WatchService watcher;
    private final ContainerLoop docker;
    private final ContainerLoop podman;

    private @Nullable WatchKey ofRunDir;
    private volatile List<Path> databases = List.of();

    private ContainersDaemon(String domain) throws IOException {
        ContainerLoop.Place place = new ContainerLoop.Place(
                ResolverFiles.DIRECTORY,
                domain,
                () -> tellAgent.runWithin(Duration.ZERO),
                () -> tellDnsmasq.runWithin(Duration.ZERO));
        watcher = FileSystems.getDefault().newWatchService();
        docker = new ContainerLoop(
                new DockerSource(Path.of("/run/docker.sock"), ContainerSource.DEADLINE),
                place,
                LATE,
                this::followBridges);
        podman = new ContainerLoop(new PodmanSource("podman", this::watchStorage), place, LATE, this::followBridges);
    }

    /** Runs until the process is stopped. It fails unless the host has the setting {@code dns}. */
    public static int run() throws ExitException {
        String key = "domain=";
        String domain = HostFiles.readUtf8(ResolverFiles.DIRECTORY.resolve("dnsmasq.conf"))
                .lines()
                .filter(line -> line.startsWith(key))
                .findFirst()
                .orElseThrow(() -> ExitException.config("dnsmasq has no domain; run: onlink names"))
                .substring(key.length());
        Thread.setDefaultUncaughtExceptionHandler((thread, fault) -> {
            System.err.println("onlink: thread " + thread.getName() + " failed; this is a bug, please report it");
            fault.printStackTrace(System.err);
            Runtime.getRuntime().halt(ExitException.FAULT);
        });
        try {
            new ContainersDaemon(domain).loop();
        } catch (IOException e) {
            throw ExitException.unavailable("cannot watch files: " + IoErrors.text(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return 0;
    }

    private void loop() throws InterruptedException {
        docker.check();
        podman.check();
        while (true) {
            watchRunDir();
            WatchKey key = watcher.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            if (key != null) {
                key.pollEvents().forEach(this::handle);
                key.reset();
            }
            docker.check();
            podman.check();
        }
    }

    private void handle(WatchEvent<?> event) {
        boolean lost = event.kind().equals(StandardWatchEventKinds.OVERFLOW);
        String file = String.valueOf(event.context());
        if (lost || file.equals(RootRequest.QUICK_FILE)) {
            request.runWithin(Duration.ZERO);
        }
        if (lost || databases.stream().anyMatch(database -> database.endsWith(file))) {
            stops.runWithin(GATHER);
        }
    }

    /** Watches the agent's run directory for requests, and renews the watch: systemd deletes it at each stop. */
    private void watchRunDir() {
        if ((ofRunDir == null || !ofRunDir.isValid()) && runDir.toFile().isDirectory()) {
            try {
                ofRunDir = runDir.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
                request.runWithin(Duration.ZERO);
            } catch (IOException e) {
                // The agent sends its requests to onlink-names.service if this process does not carry them out.
            }
        }
    }

    private synchronized void watchStorage(Path storage) {
        List<Path> present =
                PodmanStops.databases(storage).stream().filter(Files::exists).toList();
        if (!present.equals(databases)) {
            try {
                for (Path database : present) {
                    database.resolveSibling("").register(watcher, StandardWatchEventKinds.ENTRY_MODIFY);
                }
                databases = present;
            } catch (IOException e) {
                System.err.println("onlink: a container of Podman stays in DNS while it stops: " + IoErrors.text(e));
            }
        }
    }

    private void findStops() {
        if (databases.stream().anyMatch(podmanStops::hasNews)) {
            podman.trigger();
        }
    }

    private void serveRequest() {
        try {
            if (HostFiles.delete(runDir.resolve(RootRequest.QUICK_FILE))) {
                RootFiles.updateWithoutRestart(agent, System.err);
            }
        } catch (ExitException | NoAnswerException e) {
            System.err.println("onlink: " + e.getMessage());
        }
    }

    private void reloadDnsmasq() {
        try {
            var unusedRuns = ResolverService.signal();
        } catch (NoAnswerException e) {
            System.err.println("onlink: " + e.text() + "; trying again");
            tellDnsmasq.runWithin(Duration.ZERO);
        }
    }

    /** Adds new container bridges to Onlink's packet filters, unless an agent runs, which does that itself. */
    private void followBridges() {
        try {
            // A running agent holds this abstract Unix socket once its settings are valid.
            if (!Files.readString(Path.of("/proc/net/unix"), StandardCharsets.ISO_8859_1)
                    .contains(" @onlink-114\n")) {
                trustBridges();
            }
        } catch (IOException | ExitException e) {
            System.err.println("onlink: cannot let new networks of containers pass the filters: " + e.getMessage());
        }
    }

    /**
     * Makes Onlink's nftables rules trust the present bridges of containers. A running agent does so itself.
     *
     * @throws ExitException if the kernel refuses the change
     */
    public static void trustBridges() throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(Setting.TUNNEL.defaultText())) {
            Dump dump = kernel.dump();
            ContainerChain.add(BridgePort.containerBridges(dump.links(), "", dump.gateways())
                    .names());
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }
}
