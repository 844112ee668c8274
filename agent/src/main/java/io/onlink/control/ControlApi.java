package io.onlink.control;

import io.onlink.agent.Status;
import io.onlink.config.Config;
import io.onlink.config.IoErrors;
import io.onlink.config.Listen;
import io.onlink.config.StartupException;
import io.onlink.host.preflight.HostSetup;
import io.onlink.host.workload.ContainerRuntime;
import io.onlink.http.Endpoint;
import io.onlink.http.HttpServer;
import io.onlink.http.Response;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.subsystem.WorkloadPage;
import io.onlink.thread.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP pages of the agent: all of them on the control socket, health and metrics also on a TCP port if one is set.
 *
 * <p>Routes do not depend on these pages, so the agent runs on without them. It tries again until the port is free, and
 * creates the control socket again if its file was deleted. Each problem is logged once.
 */
public final class ControlApi implements AutoCloseable {
    /** How long closing waits for an attempt to listen. */
    private static final int CLOSE_SECONDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(ControlApi.class);

    private final Config config;
    private final Path runDir;
    private final Path socket;
    private final @Nullable Listen port;
    private final LoopWatchdog watchdog;
    private final StatusPage page;
    private final Explanation explanation;
    private final HttpServer server;
    private final Worker thread = new Worker("onlink-listen");

    private boolean listening;
    private String socketProblem = "";
    private volatile String portProblem = "";

    /**
     * Opens nothing yet.
     *
     * @param leave asks the agent to leave the mesh; completes when it has left
     * @param renumber asks the agent for another subnet
     */
    public ControlApi(
            Config config,
            AgentMetrics metrics,
            LoopWatchdog watchdog,
            StatusPage page,
            History history,
            Supplier<CompletionStage<Response>> leave,
            Supplier<CompletionStage<Response>> renumber) {
        this.config = config;
        this.runDir = config.runDir();
        this.socket = runDir.resolve("onlink.sock");
        this.port = config.http().orElse(null);
        this.watchdog = watchdog;
        this.page = page;
        this.explanation = new Explanation(config, page, Explanation.kernel(config.tunnel()));
        this.server = new HttpServer(endpoints(metrics, history, leave, renumber));
    }

    private List<Endpoint> endpoints(
            AgentMetrics metrics,
            History history,
            Supplier<CompletionStage<Response>> leave,
            Supplier<CompletionStage<Response>> renumber) {
        return List.of(
                new Endpoint("GET", "/livez", true, this::live),
                new Endpoint("GET", "/readyz", true, () -> ready(page.status)),
                Endpoint.negotiated(
                        "/metrics",
                        true,
                        accept -> new Response(200, metrics.contentType(accept), metrics.scrape(accept))),
                new Endpoint("GET", "/v1/status", false, () -> Response.lines(200, text())),
                new Endpoint("GET", "/v1/status.json", false, this::statusJson),
                new Endpoint(
                        "GET",
                        "/v1/mesh",
                        false,
                        () -> Response.lines(200, MeshPage.text(config, page.nodeIp, page.status))),
                new Endpoint("GET", "/v1/history", false, () -> Response.lines(200, history.text())),
                new Endpoint("GET", "/v1/history.json", false, () -> Response.json(history.json())),
                new Endpoint("GET", "/v1/paths", false, () -> Response.lines(200, page.paths.get())),
                new Endpoint(
                        "GET",
                        "/v1/paths.json",
                        false,
                        () -> Response.json(StatusJson.paths(page.measured.get(), page.pairs.get()))),
                Endpoint.below("/v1/explain/", address -> explanation.response(address, false)),
                Endpoint.below("/v1/explain.json/", address -> explanation.response(address, true)),
                Endpoint.below("/v1/network/", this::network),
                new Endpoint("POST", "/v1/rekey", false, () -> page.rekey.get()),
                Endpoint.later("POST", "/v1/leave", leave),
                Endpoint.later("POST", "/v1/renumber", renumber));
    }

    /** 503 means that a restart of the agent helps. */
    public Response live() {
        String problem = watchdog.problem();
        return problem.isEmpty() ? Response.text(200, "alive") : Response.text(503, problem);
    }

    public Response ready(Status status) {
        return isReady(status)
                ? Response.text(200, "ready")
                : Response.lines(
                        503,
                        "not ready\n" + problems() + status.text()
                                + (workloadsReady() ? "" : Status.aligned(page.workloads.text())));
    }

    private Response statusJson() {
        Status status = page.status;
        return Response.json(StatusJson.status(isReady(status), status, text(), page.pairs.get()));
    }

    private boolean isReady(Status status) {
        return watchdog.problem().isEmpty() && status.ready() && workloadsReady();
    }

    private boolean workloadsReady() {
        return page.workloads
                .page()
                .map(WorkloadPage::ready)
                .orElse(!config.masquerade() && config.cni().isEmpty());
    }

    private Response network(String label) {
        Optional<ContainerRuntime> runtime = ContainerRuntime.of(label);
        if (runtime.isEmpty()) {
            return Response.text(404, "the runtimes are " + ContainerRuntime.labels());
        }
        return page.workloads
                .page()
                .map(workloads -> workloads.connect(runtime.get()))
                .orElse(Response.text(
                        503, "this host has no subnet yet; 'onlink status' shows what the agent waits for"));
    }

    private String text() {
        return problems() + page.text();
    }

    private String problems() {
        return line("loop", watchdog.problem()) + line("http", portProblem);
    }

    private static String line(String label, String problem) {
        return problem.isEmpty() ? "" : Status.aligned(label + " " + problem + "\n");
    }

    /**
     * Opens the control socket, and the port if it is free. Checks both regularly from then on.
     *
     * @throws IOException if the socket cannot be opened, for example because another agent uses it
     */
    public void open() throws IOException {
        server.bindUnix(socket);
        listen();
        thread.every(Duration.ofSeconds(LoopWatchdog.CHECK_SECONDS), this::check);
    }

    private void check() {
        watchdog.check();
        keepSocket();
        listen();
    }

    private void keepSocket() {
        if (server.hasSocketFile()) {
            return;
        }
        String problem = "";
        try {
            HostSetup.prepareRunDir(runDir);
            server.bindUnix(socket);
            LOG.warn("the control socket {} was deleted; created it again", socket);
        } catch (StartupException e) {
            problem = e.text();
        } catch (IOException e) {
            problem = IoErrors.text(e);
        }
        if (!problem.isEmpty() && !problem.equals(socketProblem)) {
            LOG.warn("the control socket {} was deleted and cannot be created again yet: {}", socket, problem);
        }
        socketProblem = problem;
    }

    private void listen() {
        if (port == null || listening) {
            return;
        }
        String problem = "";
        try {
            server.bindTcp(port.address().toString(), port.port());
            listening = true;
        } catch (IOException e) {
            problem = IoErrors.text(e);
        }
        if (listening && !portProblem.isEmpty()) {
            LOG.info("serving health and metrics at {}", port);
        } else if (!problem.equals(portProblem)) {
            LOG.warn("{}; running without health and metrics there, and trying again", problem);
        }
        portProblem = problem;
    }

    @Override
    public void close() throws IOException {
        thread.close();
        if (!thread.await(Duration.ofSeconds(CLOSE_SECONDS))) {
            LOG.debug("still trying to listen");
        }
        server.close();
    }
}
