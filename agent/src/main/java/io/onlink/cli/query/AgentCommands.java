package io.onlink.cli.query;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.Privileges;
import io.onlink.base.http.Tree;
import io.onlink.base.inet.Ip;
import io.onlink.cli.call.ControlClient;
import io.onlink.cli.call.ControlClient.Reply;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Options;
import io.onlink.cli.system.HostSettings;
import io.onlink.cli.system.Runtimes;
import io.onlink.cli.system.Service;
import io.onlink.control.AccessPage;
import io.onlink.control.StatusTable;
import io.onlink.control.UserPages;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.workload.ContainerRuntime;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** The commands that ask the running agent over its control socket. */
public final class AgentCommands {
    public static final int OK = 200;

    /** The agent did what it could and names what is left to do (RFC 9110 section 15.3.3). */
    private static final int ACCEPTED = 202;

    /** The agent is of an earlier release, which lacks the page. */
    private static final int NOT_FOUND = 404;

    /** Another host's agent does not answer (RFC 9110 section 15.6.5). */
    static final int GATEWAY_TIMEOUT = 504;

    /** The argument is neither an address nor a peer. */
    private static final int BAD_REQUEST = 400;

    private static final String LEAVE = "/v1/leave";
    private static final Duration REDRAW = Duration.ofSeconds(1);

    private final Invocation call;
    private final AgentLocation agent;

    public AgentCommands(Invocation call, AgentLocation agent) {
        this.call = call;
        this.agent = agent;
    }

    /** Finds the agent. A mistake in the YAML file, made after the agent's start, is only a warning here. */
    public static AgentCommands of(Invocation call) throws ConfigException {
        try {
            return new AgentCommands(call, call.location());
        } catch (ConfigException e) {
            AgentLocation agent =
                    new ConfigReader().locationWithoutFile(call.settings(), call.flags(), call.environment());
            String where = "; asking the agent at " + agent.runDir();
            e.problems().forEach(problem -> call.streams().err().println("onlink: warning: " + problem + where));
            return new AgentCommands(call, agent);
        }
    }

    public static int status(Invocation call) throws ConfigException, ExitException {
        boolean check = call.has(Options.CHECK);
        boolean json = call.wantsJson();
        AgentCommands agent = of(call);
        if (call.has(Options.WATCH)) {
            if (check || json || !call.values(Options.HOST).isEmpty()) {
                throw ExitException.config(
                        "status: --watch shows the table of this host; give it without a name, --check and --json");
            }
            return agent.watch();
        }
        String name = call.value(Options.HOST, "");
        if (!call.values(Options.HOST).isEmpty()) {
            try {
                return agent.statusOf(new NodeName(name), json, check);
            } catch (IllegalArgumentException e) {
                throw ExitException.config("status: " + e.getMessage());
            }
        }
        agent.print(json ? agent.ask("GET", "/v1/status.json") : agent.statusText());
        return call.written(check && agent.getEither("/v1/check", "/readyz").status() != OK ? 1 : 0);
    }

    private int statusOf(NodeName host, boolean json, boolean check) throws ExitException {
        print(ask("GET", "/v1/status" + (json ? ".json/" : call.streams().terminal() ? ".tty/" : "/") + host));
        return call.written(check && ask("GET", "/v1/check/" + host).status() != OK ? 1 : 0);
    }

    /** Whether the agent has the run directory of the service. */
    public boolean hasDefaultPlace() {
        return agent.runDir().toString().equals(Setting.RUN_DIR.defaultText());
    }

    /** The body of a page. */
    public String get(String page) throws ExitException {
        return accepted(ask("GET", page)).body();
    }

    private Reply statusText() throws ExitException {
        if (!call.streams().terminal()) {
            return ask("GET", "/v1/status");
        }
        Reply reply = ask("GET", "/v1/table/" + Terminal.read().columns());
        reply = reply.status() == NOT_FOUND ? getEither("/v1/status.tty", "/v1/status") : reply;
        return new Reply(reply.status(), coloured(reply.body()));
    }

    private boolean hasScreen() {
        return call.streams().terminal() && !"dumb".equals(call.environment().get("TERM"));
    }

    private String coloured(String text) {
        return hasScreen() && call.environment().getOrDefault("NO_COLOR", "").isEmpty()
                ? text
                : StatusTable.plain(text);
    }

    /** Redraws the table until a signal arrives or the output is closed. It keeps running while the agent restarts. */
    private int watch() throws ExitException {
        for (boolean first = true; !call.out().checkError(); first = false) {
            Terminal terminal = Terminal.read();
            String text;
            try {
                text = coloured(get("/v1/watch/" + terminal.columns()));
            } catch (ExitException e) {
                if (first) {
                    throw e;
                }
                text = e.text();
            }
            call.out()
                    .print(hasScreen() ? (first ? Terminal.CLEAR : "") + terminal.screen(text) : text.strip() + "\n\n");
            call.out().flush();
            LockSupport.parkNanos(REDRAW.toNanos());
        }
        return call.written(0);
    }

    public static int explain(Invocation call) throws ConfigException, ExitException {
        String word = call.value(Options.ADDRESS, "");
        if (!call.values(Options.FROM).isEmpty()) {
            AgentCommands agent = of(call);
            agent.print(agent.ask("GET", AccessPage.path(word, call.value(Options.FROM, ""), call.wantsJson())));
            return call.written(0);
        } else if (word.matches("([^:]+|\\[.*]):[^:]+")) {
            throw ExitException.config("explain: '" + Problem.printable(word)
                    + "' is not an address; with a port, name the sender: --from NAME");
        }
        boolean isAddress = word.matches("[0-9.]*|.*[:/].*");
        try {
            return show(call, "/" + (isAddress ? Ip.parse(word) : new NodeName(word)));
        } catch (IllegalArgumentException e) {
            throw ExitException.config("explain: " + e.getMessage());
        } catch (ExitException e) {
            if (isAddress || e.status() != ExitException.UNAVAILABLE) {
                throw e;
            }
            // Scripts rely on this status for a word that leads to no address.
            throw ExitException.config("explain: '" + word
                    + "' is not an address, and only the agent knows the names of hosts: " + e.getMessage());
        }
    }

    public static int paths(Invocation call) throws ConfigException, ExitException {
        String peer = call.value(Options.PEER, "");
        if (call.has(Options.EVERY)) {
            if (!peer.isEmpty()) {
                throw ExitException.config("paths: give a name or --all, not both");
            }
            return show(call, "/all");
        }
        String below;
        try {
            below = peer.isEmpty() ? "" : "/to/" + new NodeName(peer);
        } catch (IllegalArgumentException e) {
            throw ExitException.config("paths: " + e.getMessage());
        }
        if (call.wantsJson() || !call.streams().terminal()) {
            return show(call, below);
        }
        AgentCommands agent = of(call);
        agent.print(agent.getEither("/v1/paths.tty" + below, "/v1/paths" + below));
        return call.written(0);
    }

    public static int network(Invocation call) throws ConfigException, ExitException {
        String runtime = call.value(Options.RUNTIME, "");
        if (runtime.isEmpty() && call.has(Options.APPLY)) {
            runtime = Runtimes.find().map(ContainerRuntime::label).orElse("");
        }
        if (ContainerRuntime.of(runtime).isEmpty()) {
            String problem = runtime.isEmpty() ? "the runtime is missing" : "there is no runtime '" + runtime + "'";
            throw ExitException.config("network: " + problem + "; give one of " + ContainerRuntime.labels());
        }
        if (!call.has(Options.APPLY)) {
            return show(call, "/" + runtime);
        }
        call.out().println(of(call).connect(ContainerRuntime.of(runtime).orElseThrow()));
        return call.written(0);
    }

    /** Creates or updates the network of a runtime, and returns what to tell the user. */
    public String connect(ContainerRuntime runtime) throws ExitException {
        return Runtimes.connect(runtime, get("/v1/network/" + runtime.label()), agent);
    }

    /** Prints the page that has the command's name, or one below it. */
    public static int show(Invocation call, String below) throws ConfigException, ExitException {
        String page = "/v1/" + call.command().name() + (call.wantsJson() ? ".json" : "") + below;
        AgentCommands agent = of(call);
        agent.print(agent.ask("GET", page));
        return call.written(0);
    }

    /** Returns when the agent has its new subnet, because a restart before that would bring the old one back. */
    public static int renumber(Invocation call) throws ConfigException, ExitException {
        AgentCommands agent = of(call);
        boolean refused = agent.problems().stream()
                .anyMatch(one -> one.code() == Code.OWN_CLAIM && !one.command().isEmpty());
        List<Tree> before = agent.statusJson().list("self", "subnets");
        int status = request(call);
        if (refused) {
            AgentWait.untilNone(
                            () -> {
                                Tree now = agent.statusJson();
                                return now.isTrue("ready")
                                                && !now.list("self", "subnets").equals(before)
                                        ? List.of()
                                        : List.of("note: the agent is not ready yet; see 'onlink status'");
                            },
                            AgentWait.PATIENCE)
                    .forEach(call.out()::println);
        }
        return status;
    }

    /** Empty while no agent answers. */
    private Tree statusJson() {
        try {
            return Tree.parse(get("/v1/status.json").getBytes(StandardCharsets.UTF_8));
        } catch (ExitException e) {
            return Tree.NONE;
        }
    }

    /** Asks the agent to do what the command's name says. */
    public static int request(Invocation call) throws ConfigException, ExitException {
        return of(call).post("/v1/" + call.command().name());
    }

    /** If the location is uncertain, this fails: the wrong agent might leave. */
    public static int leave(Invocation call) throws ConfigException, ExitException {
        AgentCommands agent = new AgentCommands(call, call.location());
        int status = agent.post(LEAVE);
        if (agent.hasDefaultPlace() && Service.state("UnitFileState").equals("enabled")) {
            call.out().println("the service joins again at the next boot; to leave for good: onlink reset");
        }
        return status;
    }

    private int post(String page) throws ExitException {
        print(ask("POST", page));
        return 0; // the agent has done it, whether this was printed or not
    }

    static Reply accepted(Reply reply) throws ExitException {
        if (reply.status() == BAD_REQUEST) {
            throw ExitException.config(refusal(reply));
        }
        if (reply.status() != OK) {
            boolean missing = reply.status() == ACCEPTED || reply.status() == GATEWAY_TIMEOUT;
            throw new ExitException(missing ? ExitException.UNAVAILABLE : 1, refusal(reply));
        }
        return reply;
    }

    private void print(Reply reply) throws ExitException {
        call.out()
                .print(accepted(reply).body()
                        + (reply.body().isEmpty() || reply.body().endsWith("\n") ? "" : "\n"));
        call.out().flush();
    }

    /** The problems of the running agent; none if it cannot be asked. */
    public List<Problem> problems() {
        try {
            return ask("GET", "/v1/problems")
                    .body()
                    .lines()
                    .flatMap(line -> Problem.decode(line).stream())
                    .toList();
        } catch (ExitException e) {
            return List.of();
        }
    }

    /** The names of the peers with which the running agent encrypts; none if it cannot be asked. */
    public List<String> encryptedPeers() {
        try {
            return accepted(ask("GET", "/v1/encrypted")).body().lines().toList();
        } catch (ExitException e) {
            return List.of();
        }
    }

    /** Lets a running agent start again with its present files. Routes stay, also with {@code on-stop: leave}. Returns false if none runs. */
    public static boolean restart(Config config) {
        if (DoctorChecks.ask(config, "/livez").isEmpty()) {
            return false;
        }
        try {
            var unused = new ControlClient(config.runDir().resolve("onlink.sock")).request("POST", "/v1/restart");
        } catch (IOException e) {
            // Its run has ended before its answer.
        }
        return true;
    }

    /** Why the agent did not answer with {@link #OK}. */
    public static String refusal(Reply reply) {
        return reply.status() == NOT_FOUND
                ? "the running agent is older than this command; restart it: systemctl restart onlink"
                : reply.body().stripTrailing();
    }

    private Reply getEither(String page, String ofOlderAgent) throws ExitException {
        Reply reply = ask("GET", page);
        return reply.status() == NOT_FOUND ? ask("GET", ofOlderAgent) : reply;
    }

    public Reply ask(String method, String page) throws ExitException {
        try {
            return new ControlClient(agent.socket()).request(method, page);
        } catch (IOException e) {
            ExitException failure = noAnswer(page, e);
            if (failure.status() == ExitException.NO_PERMISSION && UserPages.has(page)) {
                return askAsUser(page);
            }
            throw failure;
        }
    }

    private Reply askAsUser(String page) throws ExitException {
        Path socket = agent.usersSocket();
        try {
            return new ControlClient(socket).request("GET", page);
        } catch (IOException e) {
            if (Files.isWritable(socket) && !(e instanceof ConnectException)) {
                throw ExitException.unavailable("the agent at " + agent.runDir() + " does not answer: " + e.getMessage()
                        + "; other users may keep it busy, so try again as root");
            }
            throw ExitException.unavailable("no agent serves ordinary users at " + agent.runDir()
                    + "; it may be stopped. To see why, run this command as root");
        }
    }

    private ExitException noAnswer(String page, IOException failure) {
        Path socket = agent.socket();
        boolean missing = failure instanceof ConnectException;
        try {
            socket.getFileSystem().provider().checkAccess(socket, AccessMode.WRITE);
        } catch (AccessDeniedException e) {
            return new ExitException(
                    ExitException.NO_PERMISSION, Privileges.read().fileDenied());
        } catch (IOException e) {
            missing = true;
        }
        if (!missing) {
            return ExitException.unavailable(
                    "the agent at " + agent.runDir() + " does not answer: " + failure.getMessage() + "; see its log");
        }
        String none = "no agent is running at " + agent.runDir();
        Optional<Problem> cause = page.equals(LEAVE) ? Optional.empty() : cause();
        if (cause.isPresent() && cause.get().code() == Code.REMOVED) {
            return ExitException.unavailable(none + "; " + cause.get());
        }
        String next = page.equals(LEAVE) ? "remove its routes with 'onlink cleanup'" : howToStart();
        return ExitException.unavailable(
                none + "; " + cause.map(problem -> problem + "\nThen ").orElse("") + next + ", or give its --run-dir");
    }

    /** Why the agent that the settings file describes is not in the mesh. */
    private Optional<Problem> cause() {
        try {
            HostSettings settings = new HostSettings(call);
            boolean service = Service.reads(settings.file()) && hasDefaultPlace();
            if (service && Service.state("Result").equals("exit-code")) {
                return Optional.of(Code.SETTINGS
                        .error("the service has failed" + Service.lastError())
                        .advise("see 'onlink doctor' and 'journalctl -u " + Service.NAME + "'"));
            }
            if (!settings.exist()) {
                return Optional.empty();
            }
            Config config =
                    new ConfigReader().read(List.of(Setting.CONFIG.flag() + "=" + settings.file()), call.environment());
            return config.runDir().equals(agent.runDir()) ? StoppedAgent.problem(config) : Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(Code.SETTINGS
                    .error("the settings file has a mistake: " + e.problems().get(0))
                    .advise("'onlink config' shows all"));
        } catch (ExitException unreadable) {
            return Optional.empty();
        }
    }

    private String howToStart() {
        try {
            if (!new HostSettings(call).exist()) {
                return "this host has no settings yet: start a mesh with 'onlink init', join one with 'onlink join'";
            }
        } catch (ExitException e) {
            // There is a file, but this user cannot read it.
        }
        return "start it with 'systemctl start onlink'";
    }
}
