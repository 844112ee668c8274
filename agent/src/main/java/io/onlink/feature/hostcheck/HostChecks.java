package io.onlink.feature.hostcheck;

import io.onlink.base.config.Config;
import io.onlink.base.thread.Job;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.path.probe.Forwarding;
import io.onlink.linux.ChangeWatch;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks what on this host drops packets of the mesh. It has a thread of its own, because a large firewall must not delay routing. */
public final class HostChecks implements Subsystem {
    /** Least time between two checks, and the time before the first: the first routes come first. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** How often it is asked whether a check is due. Changes of the firewall and of foreign routes cause no pass. */
    public static final Duration PERIOD = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(HostChecks.class);

    private final Job job = new Job("onlink-host", this::check);
    private final Check check;
    private final Consumer<Forwarding> probes;
    private final Runnable release;
    private final ProblemLog problems;

    private volatile LongSupplier overloadDelay = () -> 0;
    private volatile @Nullable PassReport lastPass;
    private volatile Forwarding forwarding = Forwarding.ASSUMED;
    private volatile boolean checkedPeers;
    private volatile long notBefore = System.nanoTime() + PAUSE.toNanos();

    // Of the thread.
    private final ChangeWatch kernel = new ChangeWatch();
    private @Nullable PassReport checked;
    private List<Trial> checkedPaths = List.of();

    /** A large mesh needs several checks after a change, because each takes one group of peers. */
    private int checksLeft;

    /** Finds the problems after a pass that has read the kernel. */
    public interface Check {
        Findings after(ReconcileResult result, ProbeResults paths) throws KernelException;
    }

    /** What a check has found. */
    public record Findings(List<Problem> problems, Forwarding forwarding) {}

    /**
     * Checks nothing before the first pass.
     *
     * @param probes told after each check what this host forwards
     * @param release closes what the check uses, once no check is under way
     */
    public HostChecks(Check check, Consumer<Forwarding> probes, Runnable release, History history) {
        this.probes = probes;
        this.check = check;
        this.release = release;
        this.problems = new ProblemLog(history);
    }

    /** Returns the checks of a running agent. They read the kernel through a netlink socket of their own. */
    public static HostChecks open(
            Config config,
            TunnelSettings links,
            Carriers carriers,
            FactsFile facts,
            Consumer<Forwarding> probes,
            History history)
            throws KernelException {
        LinuxKernel kernel = LinuxKernel.open(config.tunnel());
        HostWatch watch = new HostWatch(kernel, links, carriers, config);
        OldRoutes old = new OldRoutes(config, kernel, facts);
        Check check = (result, paths) -> new Findings(
                Stream.concat(
                                watch.check(result.dump(), result.hops(), paths, false).stream(),
                                old.check(result).stream())
                        .toList(),
                watch.forwarding());
        return new HostChecks(check, probes, kernel::close, history);
    }

    @Override
    public void start(Messenger messenger, Membership membership) {
        slowDownBy(membership::overloadDelay);
    }

    /** Takes the agent's present delay for overload, in nanoseconds. */
    void slowDownBy(LongSupplier delay) {
        overloadDelay = delay;
    }

    @Override
    public void afterPass(PassReport report) {
        if (report.result() != null && !report.repeats(lastPass) && !report.onlyRestoresRoutes(lastPass)) {
            lastPass = report;
            long delay = Math.max(0, notBefore - System.nanoTime());
            job.runWithin(Duration.ofNanos(isAwaited(report.result()) ? Math.min(delay, PAUSE.toNanos()) : delay));
        }
    }

    /** The trials of a better carrier wait for its first check. An overloaded agent must not put that off: the carrier may encrypt. */
    private boolean isAwaited(ReconcileResult result) {
        return result.hops().stream()
                .anyMatch(hop -> hop.preferred().stream()
                        .anyMatch(way -> forwarding
                                .passes(hop.family(), way.carrier().format().id())
                                .isEmpty()));
    }

    /** A diagnosis is not worth a restart, so this is the one place where a fault does not end the agent. */
    private void check() {
        PassReport report = Objects.requireNonNull(lastPass);
        Duration overload = Duration.ofNanos(10 * overloadDelay.getAsLong());
        if (!isDue(report)) {
            job.runWithin(PERIOD.plus(overload));
            return;
        }
        notBefore = System.nanoTime() + PAUSE.plus(overload).toNanos();
        try {
            Findings found = check.after(Objects.requireNonNull(report.result()), report.paths());
            problems.update(found.problems);
            forwarding = found.forwarding;
        } catch (KernelException e) {
            failed(Code.UNJUDGED.note("cannot read this host's routes or firewall: " + e.text()));
        } catch (RuntimeException e) {
            Problem bug = Code.UNJUDGED.error(
                    "the checks of this host fail: " + e.getClass().getSimpleName());
            if (failed(bug.advise("this is a bug in Onlink, please report it with the log"))) {
                LOG.error("the checks of this host fail", e);
            }
        }
        probes.accept(forwarding);
        checkedPeers |= !Objects.requireNonNull(report.result()).view().peers().isEmpty();
        job.runWithin(PERIOD.plus(overload));
    }

    /** A host with a problem is checked each time, so that its fix shows soon. */
    @SuppressWarnings("ReferenceEquality") // each pass has its own report
    private boolean isDue(PassReport report) {
        List<Hop> hops = Objects.requireNonNull(report.result()).hops();
        List<Trial> paths = new ArrayList<>(hops.size());
        for (Hop hop : hops) {
            paths.add(report.paths().inUse(hop.peer().name(), hop.family()));
        }
        boolean known = report != checked
                || !paths.equals(checkedPaths)
                || !problems.current().isEmpty();
        checked = report;
        checkedPaths = paths;
        checksLeft = kernel.isDue(known, System.nanoTime())
                ? 1 + hops.size() / HostWatch.GROUP
                : Math.max(0, checksLeft - 1);
        return checksLeft > 0;
    }

    /** Whether this host lets its workloads reach the peers; empty until the routes to a peer have been checked. Any thread. */
    public Optional<Boolean> forwards() {
        return checkedPeers ? Optional.of(!forwarding.cutOff()) : Optional.empty();
    }

    /** The earlier findings count until the host can be checked again. Returns whether the reason is new. */
    private boolean failed(Problem reason) {
        forwarding = new Forwarding(
                forwarding.carriers(), Forwarding.ASSUMED.others(), forwarding.shadowed(), forwarding.cutOff());
        List<Problem> before = problems.current();
        problems.update(Stream.concat(before.stream().filter(one -> one.code() != Code.UNJUDGED), Stream.of(reason))
                .toList());
        return !before.contains(reason);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problems.current().forEach(to::problem);
    }

    @Override
    public void measure(Readings to) {
        problems.current().stream()
                .filter(problem -> problem.code().isObstacle() && !problem.isNote())
                .forEach(problem ->
                        to.add(Metric.HOST_OBSTACLES, 1, problem.code().label()));
    }

    @Override
    public void close() {
        if (job.stop()) {
            release.run();
            kernel.close();
        }
    }
}
