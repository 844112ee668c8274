package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.config.Version;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.Logging;
import io.onlink.base.thread.Worker;
import io.onlink.control.ControlApi;
import io.onlink.core.loop.Agent;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.extension.Subsystems;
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

/** Takes the commands and signals that end a run of the agent, and knows why the run ends. Any thread. */
public final class RunControl implements ControlApi.Agent {
    /** How long SIGTERM waits for the agent to end. */
    private static final int STOP_SECONDS = 10;

    /** The service manager creates this entry of the run directory before it stops the agent, if the whole host shuts down. */
    private static final String SHUTDOWN = "shutdown";

    /** Gossip repeats the last advertisement in five rounds within this time. */
    private static final Duration LAST_ROUNDS = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(RunControl.class);

    /** Why a run ends. Of two reasons, the later one in this list counts. */
    enum End {
        /** A signal or a leave ends the process. */
        STOP,
        /** The service manager has to start the agent again. */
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
    private final Version version;
    private final EventQueue events;
    private final Thread hook = Worker.thread("shutdown", this::stopOnSignal);
    private final CompletableFuture<Response> leaveResponse = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private End end = End.STOP;
    private volatile Ipv4 nodeIp = Ipv4.ANY;

    /** None as long as the agent looks for one. */
    private volatile List<Prefix> subnets = List.of();

    private volatile boolean joined;

    public RunControl(Config config, Version version, EventQueue events) {
        this.given = config;
        this.version = version;
        this.events = events;
    }

    /** Listens for signals. Returns false if a signal came while the previous run ended. */
    boolean open() {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            return true;
        } catch (IllegalStateException shuttingDown) {
            return false;
        }
    }

    /** The run has ended. The hook would keep all its objects in memory during the next runs. */
    void close() {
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

    /** The loop runs from now on. */
    void joined() {
        joined = true;
    }

    /** Ends this run after the pass. */
    synchronized void end(End reason) {
        end = reason.compareTo(end) > 0 ? reason : end;
        events.stop();
    }

    /** See {@code NodeIpWatch.movesAtOnce}. */
    void nodeIpChanged(Startup startup, Ipv4 now, boolean atOnce) {
        if (atOnce) {
            // Otherwise a later run would return to the present link.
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

    /** Answers {@code onlink leave}. The exit status is 0 even if something is left: after a failure systemd would start the agent again. */
    int left(Response answer) {
        leaveResponse.complete(answer);
        return 0;
    }

    /** Ends without removing routes, so that traffic goes on. Returns the exit status. */
    int stopped(Daemon.Joined mesh, Subsystems subsystems, NodeStateFile state) throws InterruptedException {
        End reason = reason();
        if (reason == End.RENUMBER) {
            state.surrender();
            String text =
                    "another host has " + subnets.stream().map(Prefix::toString).collect(Collectors.joining(" or "))
                            + ", so this host chooses another subnet now; 'onlink status' shows it in a few seconds. Then give the"
                            + " workloads of this host addresses from it";
            LOG.info("{}", text);
            return left(Response.text(200, text));
        }
        if (given.onStop() == Config.OnStop.LEAVE && !reason.startsAgain()) {
            mesh.membership().leave();
        } else if (given.runDir().resolve(SHUTDOWN).toFile().delete()) {
            handOver(mesh.agent(), subsystems);
        }
        LOG.info(
                reason.startsAgain()
                        ? "starting again; routes stay"
                        : "stopped; routes stay. To remove them: onlink cleanup");
        refuseLeave();
        return reason == End.NEW_NODE_IP ? ExitException.UNAVAILABLE : 0;
    }

    /** The kernel answers until the power is off, so peers would keep this host as the gateway after its services have ended. */
    private static void handOver(Agent agent, Subsystems subsystems) throws InterruptedException {
        boolean changed = agent.say((offered, view, late) -> {
            Attachment rest = offered;
            for (Subsystem subsystem : subsystems.all()) {
                rest = subsystem.shutDown(rest, view, late);
            }
            return rest;
        });
        if (changed) {
            Thread.sleep(LAST_ROUNDS.toMillis());
        }
    }

    /** Answers {@code onlink leave}, also if it comes later, when the agent stops for another reason. */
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
                given.encrypt().name().toLowerCase(Locale.ROOT));
    }

    @Override
    public CompletionStage<Response> requestLeave() {
        events.leave();
        return leaveResponse;
    }

    /** Refused as long as this host gets the traffic of its subnet. */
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

    /** On SIGTERM and SIGINT, stops the loop and waits until everything is closed. Before the loop runs, it waits for nothing. */
    private void stopOnSignal() {
        if (joined) {
            events.stop();
            try {
                if (!ended.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                    LOG.warn("the agent did not stop within {} s; exiting without waiting for it", STOP_SECONDS);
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
