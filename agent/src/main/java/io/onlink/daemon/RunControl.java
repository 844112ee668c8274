package io.onlink.daemon;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.Logging;
import io.onlink.base.thread.Worker;
import io.onlink.control.ControlApi;
import io.onlink.core.loop.Agent;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.state.FactsFile;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.LiveConfig;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the commands and signals that end a run of the agent, and knows why the run ends. It is thread-safe. */
public final class RunControl implements ControlApi.Agent {
    /** How long SIGTERM waits for the agent to end. */
    private static final int STOP_SECONDS = 10;

    /**
     * The name of a marker in the run directory. The service manager creates it before it stops the agent, if the whole
     * host shuts down.
     */
    private static final String SHUTDOWN = "shutdown";

    /** This marker asks the service manager for the next two. It exists as long as the agent would use them. */
    private static final String LEAVES = "leave-on-poweroff";

    /** The service manager creates this marker besides {@link #SHUTDOWN} if the host does not reboot. */
    private static final String POWEROFF = "poweroff";

    /** At a power-off, this marker exists until the host's other services have stopped. */
    private static final String SERVICES_STOP = "services-stop";

    /** The leave waits at most this long for those services, because a cloud may cut the power after 30 s. */
    private static final Duration GRACE = Duration.ofSeconds(20);

    /** At a shutdown, the agent waits this long, so that gossip repeats the last advertisement in five rounds. */
    private static final Duration LAST_ROUNDS = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(RunControl.class);

    /** Says why a run ends. If there are two reasons, the later one in this list counts. */
    enum End {
        /** A signal or a leave ends the process. */
        STOP,
        /** The node IP has changed, so the process exits, and the service manager starts the agent again. */
        NEW_NODE_IP,
        /** The next run starts in this process. */
        RESTART,
        /** The next run starts in this process, and chooses another subnet. */
        RENUMBER,
        /** The next run reads the settings again. */
        RELOAD;

        boolean startsAgain() {
            return compareTo(RESTART) >= 0;
        }
    }

    private final Config given;
    private final LiveConfig settings;
    private final Version version;
    private final EventQueue events;
    private final Thread hook = Worker.thread("shutdown", this::stopOnSignal);
    private final CompletableFuture<Response> leaveResponse = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private End end = End.STOP;
    private volatile Ipv4 nodeIp = Ipv4.ANY;

    /** This host's subnets. The list is empty while the agent is still choosing a subnet. */
    private volatile List<Prefix> subnets = List.of();

    private volatile boolean joined;

    public RunControl(LiveConfig settings, Version version, EventQueue events) {
        this.settings = settings;
        this.given = settings.get();
        this.version = version;
        this.events = events;
    }

    /** Starts to listen for signals. Returns false if a signal has already begun the JVM's shutdown. */
    boolean open() {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            return true;
        } catch (IllegalStateException shuttingDown) {
            return false;
        }
    }

    /** Marks the run as ended, and removes the shutdown hook, which would keep the run's objects in memory. */
    void close() {
        boolean unused = given.runDir().resolve(LEAVES).toFile().delete();
        ended.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The process ends anyway.
        }
    }

    void addresses(Ipv4 address, List<Prefix> own) {
        nodeIp = address;
        subnets = own;
    }

    /** Notes that this host has joined the mesh, so that a signal must stop the loop and wait for it. */
    void joined() {
        joined = true;
        if (given.onStop() == Config.OnStop.LEAVE_ON_POWEROFF) {
            boolean unused = given.runDir().resolve(LEAVES).toFile().mkdir();
        }
    }

    /** Asks the loop to end this run after the current pass. */
    synchronized void end(End reason) {
        end = reason.compareTo(end) > 0 ? reason : end;
        events.stop();
    }

    /**
     * Ends this run because the node IP has become {@code now}. If {@code atOnce}, the host is new and has no traffic
     * to lose, so the agent restarts within its process. Otherwise the service manager restarts it.
     */
    void nodeIpChanged(Startup startup, Ipv4 now, boolean atOnce) {
        if (atOnce) {
            // Forget the links that have had the node IP, or a later run would return to the present link.
            startup.memory().facts().keep(FactsFile.Fact.CARD, List.of());
            startup.followSeed(now, () -> end(End.RESTART));
        } else {
            LOG.error(
                    "the node IP changed from {} to {}; stopping, so that the service manager starts the agent with the new one",
                    nodeIp,
                    now);
            end(End.NEW_NODE_IP);
        }
    }

    synchronized End reason() {
        return end;
    }

    @Override
    public void reload() {
        end(End.RELOAD);
    }

    /**
     * Sends {@code answer} to the waiting {@code onlink leave}. Returns the exit status 0 even if the leave could not
     * remove everything, because systemd would restart an agent that fails.
     */
    int left(Response answer) {
        leaveResponse.complete(answer);
        return 0;
    }

    /**
     * Finishes a stopped run without removing routes, so that traffic goes on. Returns the exit status.
     *
     * @param drain takes this host's instances of services out of DNS. It runs only if the whole host shuts down
     */
    int stopped(Core.Joined mesh, Startup startup, Runnable drain) throws InterruptedException {
        End reason = reason();
        if (reason == End.RENUMBER) {
            startup.state().surrender();
            String text =
                    "another host has " + subnets.stream().map(Prefix::toString).collect(Collectors.joining(" or "))
                            + ", so this host chooses another subnet now; 'onlink status' shows it in a few seconds. Then give the"
                            + " workloads of this host addresses from it";
            LOG.info("{}", text);
            return left(Response.text(200, text));
        }
        if (given.onStop() == Config.OnStop.LEAVE && !reason.startsAgain()) {
            mesh.membership().leave();
        } else if (given.onStop() == Config.OnStop.LEAVE_ON_POWEROFF
                && given.runDir().resolve(POWEROFF).toFile().delete()) {
            handOver(mesh.agent(), drain);
            leaveAtPowerOff(mesh, startup);
            return 0;
        } else if (given.runDir().resolve(SHUTDOWN).toFile().delete()) {
            handOver(mesh.agent(), drain);
        }
        LOG.info(
                reason.startsAgain()
                        ? "starting again; routes stay"
                        : "stopped; routes stay. To remove them: onlink cleanup");
        refuseLeave();
        return reason == End.NEW_NODE_IP ? ExitException.UNAVAILABLE : 0;
    }

    private void leaveAtPowerOff(Core.Joined mesh, Startup startup) throws InterruptedException {
        refuseLeave();
        long began = System.nanoTime();
        while (given.runDir().resolve(SERVICES_STOP).toFile().exists() && System.nanoTime() - began < GRACE.toNanos()) {
            Thread.sleep(100);
        }
        // If this host ever boots again, it must not take its subnet from a successor, nor expect the hosts that have
        // left meanwhile.
        startup.state().loseSeniority(subnets);
        mesh.peerCache().keep(List.of());
        startup.register().clear();
        mesh.membership().leave();
        LOG.info("left the mesh, because this host powers off");
    }

    /**
     * Hands LANs and services over when the whole host shuts down. Its kernel answers liveness probes until the power
     * is off, so peers would otherwise keep it as their gateway after its services have ended.
     */
    private static void handOver(Agent agent, Runnable drain) throws InterruptedException {
        // Without the setting dns, no systemd unit has drained the instances.
        drain.run();
        if (agent.handOverLansAndServices()) {
            Thread.sleep(LAST_ROUNDS.toMillis());
        }
    }

    /** Refuses a waiting or later {@code onlink leave}, because the agent is stopping for another reason. */
    void refuseLeave() {
        leaveResponse.complete(
                Response.text(
                        503,
                        "the agent is already stopping; run 'onlink cleanup' when it has stopped, or 'onlink leave' after its next start"));
    }

    @Override
    public NodeStatus.Self self() {
        return new NodeStatus.Self(
                given.nodeName(),
                nodeIp,
                subnets,
                version.version(),
                settings.get().encrypt().name().toLowerCase(Locale.ROOT));
    }

    @Override
    public CompletionStage<Response> requestLeave() {
        events.leave();
        return leaveResponse;
    }

    /** Handles {@code onlink renumber}. The host keeps its subnet as long as it gets that subnet's traffic. */
    @Override
    public CompletionStage<Response> requestRenumber(NodeStatus status) {
        String subnet = Prefix.joined(subnets);
        if (given.autoSubnet().isEmpty()) {
            return CompletableFuture.completedFuture(Response.text(
                    409,
                    "this host's settings have the subnet " + subnet
                            + "; change it with 'onlink set --force subnet=PREFIX'"));
        }
        if (subnets.isEmpty()) {
            return CompletableFuture.completedFuture(
                    Response.text(409, "this host has no subnet yet; 'onlink status' shows what the agent waits for"));
        }
        if (status.refused().stream()
                .noneMatch(one -> one.member().equals(given.nodeName())
                        && one.subnets().stream().anyMatch(subnets::contains)
                        && one.reason() != Rejection.Reason.NODE_IP)) {
            return CompletableFuture.completedFuture(
                    Response.text(200, "no other host has the subnet " + subnet + "; this host keeps it"));
        }
        end(End.RENUMBER);
        return leaveResponse;
    }

    /**
     * On SIGTERM and SIGINT, stops the loop and waits until everything is closed. Returns at once if the loop has not
     * started yet.
     */
    private void stopOnSignal() {
        if (joined) {
            long seconds =
                    STOP_SECONDS + (given.runDir().resolve(POWEROFF).toFile().exists() ? GRACE.toSeconds() : 0);
            events.stop();
            try {
                if (!ended.await(seconds, TimeUnit.SECONDS)) {
                    LOG.warn("the agent did not stop within {} s; exiting without waiting for it", seconds);
                    Logging.end();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        } else if (ended.getCount() > 0) {
            LOG.info("stopped by a signal before this host had joined the mesh");
            Logging.end();
        }
    }
}
