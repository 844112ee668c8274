package io.onlink.feature.names;

import io.onlink.base.config.Config;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Job;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.loop.Trigger;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.workload.NetworkFiles;
import io.onlink.feature.workload.RootRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes a line {@code ADDRESS NAME.onlink} for each host to the file {@code hosts} in the run directory.
 *
 * <p>The agent may not write {@code /etc/hosts}. While that file has other lines than it should, the agent sends a
 * {@link RootRequest}.
 */
public final class HostNames implements Subsystem {
    private static final String FILE = "hosts";

    /** How long systemd may take to copy the lines. */
    private static final Duration COPY_TIME = Duration.ofSeconds(5);

    private static final Problem NOT_COPIED = Code.NAMES
            .note("/etc/hosts does not have the present names of the hosts")
            .run("onlink-names.service should copy them; to do that now", "onlink names");

    private final Job job = new Job("onlink-names", this::update);
    private final Config config;
    private final Peer self;
    private final HostsFile system;
    private final Supplier<List<PathStatus>> paths;
    private volatile Status status = Status.STARTING;
    private volatile Optional<Problem> problem = Optional.empty();

    private volatile @Nullable List<String> wanted;

    // Used only by the job's thread.
    private final RootRequest request;
    private boolean copied;

    /** {@code self} has the subnets with this host's own addresses first. {@code paths} is asked only about peers with several subnets. */
    public HostNames(Config config, Peer self, HostsFile system, Supplier<List<PathStatus>> paths) {
        this.config = config;
        this.self = self;
        this.system = system;
        this.paths = paths;
        this.request = new RootRequest(config.runDir(), COPY_TIME);
    }

    @Override
    public void afterPass(PassReport report) {
        boolean onlyRepair =
                report.trigger() == Trigger.NETLINK && report.status().view().equals(status.view());
        status = report.status();
        if (!onlyRepair) {
            job.runWithin(Duration.ofMillis(500));
        }
    }

    /** The files that an agent writes into this run directory. */
    public static List<Path> files(Path runDir) {
        return List.of(
                runDir.resolve(FILE),
                runDir.resolve(RootRequest.FILE),
                runDir.resolve(ServicesFile.NAME),
                runDir.resolve(RootRequest.QUICK_FILE));
    }

    private void update() {
        Status now = status;
        try {
            List<String> lines = lines(self, now.view().peers(), paths);
            lines = now.viewComplete() ? lines : withEarlier(lines);
            write(lines);
            problem = offer(config.names() ? lines : List.of()) ? Optional.empty() : Optional.of(NOT_COPIED);
        } catch (IOException e) {
            problem = Optional.of(Code.NAMES.note("cannot update the names of the hosts: " + IoErrors.text(e)));
        }
    }

    /** The names of the previous run stay until this one knows the mesh. */
    private List<String> withEarlier(List<String> lines) throws IOException {
        Path own = config.runDir().resolve(FILE);
        List<String> earlier = config.names() ? system.read() : Files.exists(own) ? Files.readAllLines(own) : List.of();
        Set<String> names = lines.stream().map(HostNames::name).collect(Collectors.toSet());
        List<String> all = Stream.concat(lines.stream(), earlier.stream().filter(line -> !names.contains(name(line))))
                .toList();
        // Another order alone is no reason to write the files.
        return Set.copyOf(all).equals(Set.copyOf(earlier)) ? earlier : all;
    }

    private static String name(String line) {
        return line.substring(line.indexOf(' ') + 1);
    }

    /** Returns false if systemd has had its time, and has not copied the lines. */
    private boolean offer(List<String> lines) throws IOException {
        if (!lines.equals(wanted)) {
            request.renew();
        }
        wanted = lines;
        copied = (copied && !config.names()) || system.read().equals(lines);
        if (!copied) {
            request.sendQuickly();
        }
        boolean inTime = !request.isLate(copied);
        if (!copied && inTime) {
            job.runWithin(COPY_TIME);
        }
        return inTime;
    }

    private void write(List<String> lines) throws IOException {
        // The control socket's check creates a deleted directory again, with the right permissions.
        if (Files.isDirectory(config.runDir())) {
            NetworkFiles.write(config.runDir().resolve(FILE), lines.isEmpty() ? "" : String.join("\n", lines) + "\n");
        }
    }

    /** Resolvers ignore case. So hosts whose names differ only in case get no line: one could take the traffic of the other. */
    static List<String> lines(Peer self, List<Peer> peers, Supplier<List<PathStatus>> paths) {
        boolean ambiguous = peers.stream()
                .anyMatch(peer -> peer.subnets().size() > 1
                        && Stream.of(Family.values())
                                .anyMatch(family -> family.among(peer.subnets()).size() > 1));
        Set<Ip> probed =
                ambiguous ? paths.get().stream().map(PathStatus::address).collect(Collectors.toSet()) : Set.of();
        List<Family> families =
                self.subnets().stream().map(Prefix::family).distinct().toList();
        Map<String, List<Peer>> byName = Stream.concat(Stream.of(self), peers.stream())
                .collect(Collectors.groupingBy(
                        host -> host.name().text().toLowerCase(Locale.ROOT), LinkedHashMap::new, Collectors.toList()));
        List<String> lines = new ArrayList<>();
        byName.forEach((name, hosts) -> {
            if (hosts.size() == 1) {
                families.forEach(family -> hosts.get(0)
                        .address(family, probed::contains)
                        .ifPresent(address -> lines.add(address + " " + name + NodeName.DOMAIN)));
            }
        });
        return lines;
    }

    /** The lines that {@code /etc/hosts} should have; empty before the first pass. Any thread. */
    public Optional<List<String>> wanted() {
        return Optional.ofNullable(wanted);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problem.ifPresent(to::problem);
    }

    @Override
    public void close() {
        job.close();
    }
}
