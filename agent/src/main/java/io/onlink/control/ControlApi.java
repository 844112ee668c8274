package io.onlink.control;

import io.onlink.base.config.Config;
import io.onlink.base.config.Listen;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.HttpServer;
import io.onlink.base.http.Response;
import io.onlink.base.http.UserPages;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.Job;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Progress;
import io.onlink.extension.LiveConfig;
import io.onlink.extension.PageText;
import io.onlink.extension.Subsystem;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.report.Roster;
import io.onlink.feature.report.SeedReport;
import io.onlink.feature.workload.WorkloadPage;
import io.onlink.host.preflight.HostSetup;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.AgentMetrics;
import io.onlink.observe.metrics.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the HTTP pages of the agent. The control socket has all pages. A TCP port, if one is set, has health, metrics
 * and targets. A second socket has the {@link UserPages}.
 *
 * <p>Routes do not depend on these pages, so the agent runs on without them. It tries again until the port is free, and
 * creates the control socket again if its file was deleted.
 */
public final class ControlApi implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlApi.class);

    private static final Ipv4 LOOPBACK = Ipv4.parse("127.0.0.1");

    private final Config config;
    private final LiveConfig settings;
    private final HttpClients clients;
    private final Path socket;
    private final Agent agent;
    private final List<Subsystem> subsystems;
    private final SeedReport seeds;
    private final Optional<Ipv4> publicIp;
    private final LoopWatchdog watchdog;
    private final ProblemLog problems;
    private final HttpServer server;
    private final HttpServer forUsers;
    private final Job job = new Job("onlink-listen", this::check);

    private final StrictReadiness strict = new StrictReadiness(StrictReadiness::forwards);
    private final Set<Ipv4> listening = new HashSet<>();
    private volatile Optional<Ipv4> tunnelAddress = Optional.empty();
    private volatile Optional<Member> member = Optional.empty();
    private volatile boolean restarting;

    /** What the pages need from the running agent. Any thread may call these methods. */
    public interface Agent {
        NodeStatus.Self self();

        /** Asks the agent to leave the mesh. The result completes when the agent has left. */
        CompletionStage<Response> requestLeave();

        /** Ends this run and starts the next one, which reads settings, keys and grant again. */
        void reload();

        /** Asks the agent to choose another subnet. */
        CompletionStage<Response> requestRenumber(NodeStatus status);
    }

    /**
     * Holds what the pages can show only after this host has joined the mesh. Any thread may call the suppliers.
     *
     * @param forwards gives whether this host forwards the packets of workloads, or nothing until that is checked
     * @param traffic gives the traffic with each peer, by node IP
     */
    public record Member(
            Roster roster,
            MeshApi mesh,
            Supplier<Optional<Boolean>> forwards,
            Supplier<Optional<WorkloadPage>> workloads,
            Supplier<Map<Ipv4, GuardCounts.Traffic>> traffic) {}

    /**
     * Builds the pages. No socket or port is opened before {@link #open}.
     *
     * @param subsystems is a live view of the agent's subsystems, which grows while the agent starts
     * @param publicIp the public address that this run advertises, if that is not its node IP
     * @param featurePages creates the pages of the features, which get this host's status from its argument
     */
    public ControlApi(
            LiveConfig settings,
            Agent agent,
            List<Subsystem> subsystems,
            SeedReport seeds,
            Optional<Ipv4> publicIp,
            Function<NodeStatus.Source, List<Endpoint>> featurePages,
            LoopWatchdog watchdog,
            AgentMetrics metrics,
            History history) {
        this.seeds = seeds;
        this.publicIp = publicIp;
        this.settings = settings;
        this.config = settings.get();
        this.socket = config.runDir().resolve("onlink.sock");
        this.agent = agent;
        this.clients = new HttpClients(agent::self);
        this.subsystems = subsystems;
        this.watchdog = watchdog;
        this.problems = new ProblemLog(history);
        metrics.add(to -> status(new NodeStatus.Builder(agent.self(), false).errorsOnly()).causes().stream()
                .filter(problem -> !problem.isNote())
                .forEach(error -> to.add(Metric.PROBLEMS, 1, error.code().label())));
        TrafficRates rates = new TrafficRates(
                () -> member.map(joined -> joined.traffic.get()).orElse(Map.of()));
        List<Endpoint> own = List.of(
                new Endpoint("GET", "/livez", true, this::live),
                new Endpoint("GET", "/readyz?strict", true, this::strictlyReady),
                new Endpoint("GET", "/readyz", true, this::ready),
                Endpoint.negotiated(
                        "/metrics",
                        true,
                        accept -> new Response(200, metrics.contentType(accept), metrics.scrape(accept))),
                page("/v1/status?brief", status -> Response.lines(200, StatusPage.brief(status))),
                page("/v1/status", status -> Response.lines(200, StatusPage.text(status))),
                fitted("/v1/table/", columns -> StatusTable.text(status(), columns)),
                fitted("/v1/watch/", columns -> StatusTable.watch(status(), columns, rates.at(System.nanoTime()))),
                page("/v1/status.json", status -> Response.json(StatusJson.status(status))),
                page(
                        "/v1/check",
                        status -> Response.text(status.errors() == 0 ? 200 : 409, StatusPage.verdict(status))),
                page(
                        "/v1/problems",
                        status -> Response.lines(
                                200,
                                status.problems().stream().map(Problem::encode).collect(Collectors.joining()))),
                page("/v1/connected", this::connected),
                page(
                        "/v1/progress",
                        status -> Response.text(200, progress(status).encode())),
                page(
                        "/v1/encrypted",
                        status -> Response.lines(
                                200,
                                status.peers().stream()
                                        .filter(PeerStatus::isEncrypted)
                                        .map(one -> one.peer().name() + "\n")
                                        .collect(Collectors.joining()))),
                page(
                        "/v1/mesh",
                        status -> Response.lines(200, InvitationPage.text(settings.get(), status, publicIps()))),
                new Endpoint("GET", "/v1/history", false, () -> Response.lines(200, history.text())),
                new Endpoint("GET", "/v1/history.json", false, () -> Response.json(history.json())),
                Endpoint.below("/v1/explain/", address -> explain(address, false)),
                Endpoint.below("/v1/explain.json/", address -> explain(address, true)),
                new Endpoint("GET", "/v1/settings", false, this::settings),
                new Endpoint("GET", "/v1/invite", false, this::invite),
                new Endpoint("POST", "/v1/restart", false, () -> {
                    restarting = true;
                    agent.reload();
                    return Response.text(200, "restarting");
                }),
                Endpoint.later("POST", "/v1/leave", agent::requestLeave),
                Endpoint.later("POST", "/v1/renumber", () -> agent.requestRenumber(status(false))));
        List<Endpoint> all = Stream.of(
                        own,
                        paths("/v1/paths", status -> Response.lines(200, StatusPage.paths(status))),
                        paths("/v1/paths.tty", status -> Response.lines(200, StatusTable.paths(status))),
                        paths("/v1/paths.json", status -> Response.json(StatusJson.paths(status))),
                        MeshApi.endpoints(() -> member.map(Member::mesh)),
                        featurePages.apply(new QuickStatus()))
                .flatMap(List::stream)
                .toList();
        this.server = new HttpServer(all);
        this.forUsers = HttpServer.forAllUsers(UserPages.among(all, this::members, System::nanoTime));
    }

    /** This status reads nothing from the kernel. */
    private final class QuickStatus implements NodeStatus.Source {
        @Override
        public NodeStatus get() {
            return status(false);
        }

        @Override
        public NodeStatus withDetailsOf(Set<NodeName> peers) {
            return statusOf(peers);
        }
    }

    /** Returns the subsystem that learns from each pass who may read the HTTP port. */
    public Subsystem clients() {
        return clients;
    }

    private Endpoint page(String path, Function<NodeStatus, Response> render) {
        return new Endpoint("GET", path, false, () -> render.apply(status()));
    }

    /** Returns a page that fits a terminal. The request appends the terminal's number of columns to {@code path}. */
    private static Endpoint fitted(String path, IntFunction<String> render) {
        return Endpoint.below(
                path,
                columns -> columns.matches("[0-9]{1,5}")
                        ? Response.lines(200, render.apply(Integer.parseInt(columns)))
                        : Response.text(400, "give the number of columns after " + path));
    }

    private int members() {
        return member.map(joined -> joined.roster.members().size()).orElse(0);
    }

    /** Returns two endpoints: {@code path} shows all peers, and {@code path/to/NAME} shows one peer. */
    private List<Endpoint> paths(String path, Function<NodeStatus, Response> render) {
        return List.of(page(path, render), Endpoint.below(path + "/to/", name -> {
            NodeStatus status = status();
            return status.peer(name).map(status::only).map(render).orElseGet(() -> PageText.noPeer(status, name));
        }));
    }

    /** Returns the status that {@code onlink status} shows. Any thread may call it. */
    public NodeStatus status() {
        return status(true);
    }

    private NodeStatus status(boolean thorough) {
        return status(new NodeStatus.Builder(agent.self(), thorough));
    }

    private NodeStatus statusOf(Set<NodeName> peers) {
        return status(new NodeStatus.Builder(agent.self(), false).detailsOnlyOf(peers));
    }

    private NodeStatus status(NodeStatus.Builder status) {
        List<Problem> hangs = watchdog.problems();
        status.readyIf(hangs.isEmpty());
        hangs.forEach(status::problem);
        problems.current().stream()
                .filter(problem -> problem.code() != Code.LOOP_HANGS)
                .forEach(status::problem);
        subsystems.forEach(subsystem -> subsystem.describe(status));
        return status.build();
    }

    /** Answers {@code /livez}. The status is 503 if the agent hangs, so that a restart would help. */
    Response live() {
        List<Problem> hangs = watchdog.problems();
        return hangs.isEmpty()
                ? Response.text(200, "alive")
                : Response.text(503, hangs.get(0).toString());
    }

    Response ready() {
        return statusOf(Set.of()).ready()
                ? Response.text(200, "ready")
                : Response.lines(503, StatusPage.notReady(status(false)));
    }

    private Response strictlyReady() {
        NodeStatus status = strict.needsPeers() ? status(false) : statusOf(Set.of());
        if (!status.ready()) {
            return Response.lines(503, StatusPage.notReady(status(false)));
        }
        return strict.objection(status)
                .map(text -> Response.lines(503, "not ready\n" + text + "\n"))
                .orElse(Response.text(200, "ready"));
    }

    /** Returns whether {@code /readyz?strict} would answer 200. Any thread may call it. */
    public boolean isReady() {
        return strictlyReady().status() == 200;
    }

    /** Returns how far the start has come. A restarting run reports WORKING, so it does not answer for the next run. */
    private Progress progress(NodeStatus status) {
        Optional<Boolean> forwards = member.map(joined -> joined.forwards.get()).orElse(Optional.of(true));
        return restarting
                ? new Progress(Progress.Stage.WORKING, "", List.of())
                : ProgressPage.of(status, seeds.seeds(), forwards);
    }

    /** Answers whether this host hears a member: 409 if it is out of the mesh, and 503 if it is too early to say. */
    private Response connected(NodeStatus status) {
        if (status.problems().stream().anyMatch(problem -> problem.code() == Code.PUBLIC_IP)) {
            return Response.text(409, "wrong address");
        } else if (seeds.hearsMember()) {
            return Response.text(200, "connected");
        }
        return seeds.isStarting() ? Response.text(503, "starting") : Response.text(409, "alone");
    }

    private Response explain(String address, boolean json) {
        return new Explanation(
                        status(false),
                        config.overlay(),
                        member.flatMap(joined -> joined.workloads.get()),
                        subsystems,
                        Explanation.kernel(config.tunnel()))
                .response(address, json);
    }

    private Map<Ipv4, Ipv4> publicIps() {
        return member.map(joined -> joined.roster.publicIps())
                .or(() -> publicIp.map(address -> Map.of(agent.self().nodeIp(), address)))
                .orElse(Map.of());
    }

    /** Answers {@code /v1/invite} with two lines: the {@link Roster#witnesses}, and the state directory. */
    private Response invite() {
        List<String> witnesses = member.map(joined -> joined.roster.witnesses()).orElse(List.of());
        return Response.lines(200, String.join(" ", witnesses) + "\n" + config.stateDir());
    }

    /**
     * Answers {@code /v1/settings}. The first line names the settings file. Each further line has the key, origin and
     * value of a setting that is set, separated by tabs.
     */
    private Response settings() {
        String file = config.text(Setting.CONFIG);
        return Response.lines(
                200,
                (file.isEmpty() ? "" : Path.of(file).toAbsolutePath()) + "\n"
                        + settings.get().effective().stream()
                                .filter(line -> !line.isDefault())
                                .map(line -> line.setting().key() + "\t"
                                        + Problem.printable(line.origin().text()) + "\t"
                                        + Problem.printable(line.value()) + "\n")
                                .collect(Collectors.joining()));
    }

    /**
     * Opens the control socket, and the port if it is free. Checks both regularly from then on.
     *
     * @throws IOException if the socket cannot be opened, for example because another agent uses it
     */
    public void open() throws IOException {
        server.bindUnix(socket);
        check();
    }

    /** Lets the pages show the mesh. Until this call, those that need it answer with the status 503. */
    public void joined(Member parts) {
        member = Optional.of(parts);
    }

    /** Listens on the tunnel address too if this host is behind shared NAT, where members reach metrics only there. */
    public void tunnelIsUp(Ipv4 address) {
        if (config.sharedNat()) {
            tunnelAddress = Optional.of(address);
            job.runWithin(Duration.ZERO);
        }
    }

    private void listen(Listen http) throws IOException {
        Ipv4 own = http.on(agent.self().nodeIp());
        boolean forMembers = config.httpForMembers();
        IOException failure = null;
        for (Ipv4 address : List.of(
                forMembers ? LOOPBACK : own,
                own,
                tunnelAddress.filter(any -> own.equals(agent.self().nodeIp())).orElse(own))) {
            try {
                if (!listening.contains(address)) {
                    server.bindTcp(
                            address.toString(),
                            http.port(),
                            client -> Optional.of(HttpClients.REFUSAL)
                                    .filter(any -> forMembers && !clients.admits(client)));
                    listening.add(address);
                }
            } catch (IOException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void check() {
        watchdog.check();
        List<Problem> now = new ArrayList<>(watchdog.problems());
        try {
            if (!server.hasSocketFile()) {
                HostSetup.prepareRunDir(config.runDir());
                server.bindUnix(socket);
                LOG.warn("the control socket {} was deleted; created it again", socket);
            }
        } catch (ExitException | IOException e) {
            String reason = e instanceof IOException io ? IoErrors.text(io) : e.getMessage();
            now.add(Code.HTTP_PORT.error(
                    "the control socket " + socket + " was deleted and cannot be created again yet: " + reason));
        }
        try {
            if (!forUsers.hasSocketFile() && server.hasSocketFile()) {
                forUsers.bindUnix(config.location().usersSocket());
            }
        } catch (IOException e) {
            now.add(Code.HTTP_PORT.note("only root can ask this agent: " + IoErrors.text(e)));
        }
        try {
            if (config.http().isPresent()) {
                listen(config.http().get());
            }
        } catch (IOException e) {
            now.add(Code.HTTP_PORT.error(
                    IoErrors.text(e) + "; running without health and metrics there, and trying again"));
        }
        problems.update(now);
        job.runWithin(Duration.ofSeconds(LoopWatchdog.CHECK_SECONDS));
    }

    @Override
    public void close() throws IOException {
        job.close();
        try (server) {
            forUsers.close();
        }
    }
}
