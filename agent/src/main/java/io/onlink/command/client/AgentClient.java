package io.onlink.command.client;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.Privileges;
import io.onlink.base.http.UserPages;
import io.onlink.base.inet.Ip;
import io.onlink.command.client.ControlClient.Reply;
import io.onlink.command.system.RunMode;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Progress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Commands ask the running agent through this client. Only this class and the clients of the features, whose names end
 * with {@code Client}, know the agent's pages.
 *
 * <p>The agent faces the network and runs in a sandbox, but most commands run as root. So this class does not trust an
 * answer. It returns either parsed values, or a {@link Printout} that is only for the user to read.
 * docs/internals/trust.md lists the checks.
 *
 * <p>A method that declares {@link ExitException} throws it if the agent is missing, refuses, or gives an invalid
 * answer. The other methods return an empty result then. An upgrade replaces the commands before the agent, so a page
 * may be missing.
 */
public final class AgentClient {
    // Status codes of RFC 9110 section 15.
    private static final int OK = 200;
    private static final int ACCEPTED = 202;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;
    private static final int GATEWAY_TIMEOUT = 504;

    private final AgentLocation agent;
    private final Supplier<String> advice;

    /** Whether the agent hears another member of the mesh. */
    public enum Contact {
        CONNECTED,
        OUT,
        UNKNOWN
    }

    /** The result of one round of {@code onlink ping}: whether the peer answered, and the lines to print. */
    public record Ping(boolean answered, Printout lines) {}

    /** Creates a client. If no agent runs, the text from {@code advice} is appended to the error message. */
    public AgentClient(AgentLocation agent, Supplier<String> advice) {
        this.agent = agent;
        this.advice = advice;
    }

    public static AgentClient at(AgentLocation agent) {
        return new AgentClient(agent, () -> "see 'onlink status'");
    }

    public AgentLocation location() {
        return agent;
    }

    public boolean isRunning() {
        return tryAsk("GET", "/livez").isPresent();
    }

    /** Returns the status of the given host, or of this host if {@code host} is empty. */
    public Printout status(Optional<String> host, Printout.Style style) throws ExitException {
        return page("/v1/status" + style.ending + host.map(name -> "/" + name).orElse(""));
    }

    /** Returns this host's plain status, which lacks the details in a large mesh. */
    public Printout briefStatus() throws ExitException {
        return page("/v1/status?brief");
    }

    public Printout table(int columns) throws ExitException {
        return page("/v1/table/" + columns);
    }

    public Printout tableWithRates(int columns) throws ExitException {
        return page("/v1/watch/" + columns);
    }

    /** Returns whether the given host has no problem. An empty {@code host} means this host. */
    public boolean isHealthy(Optional<String> host) throws ExitException {
        return get("/v1/check" + host.map(name -> "/" + name).orElse("")).status() == OK;
    }

    public Printout members(Printout.Style style) throws ExitException {
        return page("/v1/members" + style.ending);
    }

    public Printout history(Printout.Style style) throws ExitException {
        return page("/v1/history" + style.ending);
    }

    /** Returns the paths from this host to the given peer, or to all peers if {@code peer} is empty. */
    public Printout paths(Optional<String> peer, Printout.Style style) throws ExitException {
        String to = peer.map(name -> "/to/" + name).orElse("");
        return page("/v1/paths" + style.ending + to);
    }

    public Printout allPaths(Printout.Style style) throws ExitException {
        return page("/v1/paths" + style.ending + "/all");
    }

    /**
     * Returns the output of {@code onlink explain} for an address or a name.
     *
     * @throws IllegalArgumentException if the word is neither
     */
    public Printout explain(String word, Printout.Style style) throws ExitException {
        return page("/v1/explain" + style.ending + "/"
                + (word.isEmpty() || Ip.isMeant(word) ? Ip.parse(word) : new NodeName(word)));
    }

    public Printout explainAccess(String target, String from, Printout.Style style) throws ExitException {
        return page("/v1/access" + style.ending + "/" + URLEncoder.encode(target + " " + from, StandardCharsets.UTF_8));
    }

    public Ping ping(String peer) throws ExitException {
        Reply reply = get("/v1/ping/" + peer);
        boolean answered = reply.status() != GATEWAY_TIMEOUT;
        return new Ping(answered, new Printout(answered ? accepted(reply) : reply.body()));
    }

    /** Returns the mesh address of the given host, or of this host if {@code host} is empty. */
    public Ip address(Optional<String> host) throws ExitException {
        return parse(accepted(get("/v1/ip/" + host.orElse(""))).strip(), Ip::parse);
    }

    /** Returns whether an agent runs and knows the host that {@code word} names. */
    public boolean knowsHost(String word) {
        return word.matches("[\\w.-]{1,63}")
                && tryGet("/v1/ip/" + word, page -> page).isPresent();
    }

    public List<Problem> problems() {
        return problemsIfRunning().orElse(List.of());
    }

    public Optional<List<Problem>> problemsIfRunning() {
        return tryGet(
                "/v1/problems",
                page -> page.lines()
                        .flatMap(line -> Problem.decode(line).stream())
                        .toList());
    }

    /** Returns how far the agent has got with joining the mesh, or nothing while no agent answers. */
    public Optional<Progress> progress() throws ExitException {
        Optional<Reply> reply = tryAsk("GET", "/v1/progress");
        return reply.isEmpty()
                ? Optional.empty()
                : Optional.of(parse(reply.get().body(), Progress::decode)
                        .orElseThrow(() -> ExitException.unavailable(refusal(reply.get()))));
    }

    public Contact contact() {
        int status = tryAsk("GET", "/v1/connected").map(Reply::status).orElse(UNAVAILABLE);
        return status == CONFLICT ? Contact.OUT : status == UNAVAILABLE ? Contact.UNKNOWN : Contact.CONNECTED;
    }

    public LiveStatus liveStatus() {
        return tryGet(
                        "/v1/status.json",
                        status -> LiveStatus.parse(
                                status, tryGet("/v1/paths.json", paths -> paths).orElse("")))
                .orElse(LiveStatus.NONE);
    }

    public List<NodeName> encryptedPeers() {
        return tryGet("/v1/encrypted", page -> page.lines().map(NodeName::new).toList())
                .orElse(List.of());
    }

    /** Starts or extends the trial of {@code auto} or {@code require}. Returns why that value is not safe yet. */
    public Optional<String> objectionToTrial(Config.Encrypt value) {
        return tryAsk("POST", "/v1/encrypt/try/" + value.name().toLowerCase(Locale.ROOT))
                .or(() -> Optional.of(new Reply(UNAVAILABLE, "the agent does not answer")))
                .filter(reply -> reply.status() != OK)
                .map(reply -> Problem.printable(reply.body().strip()));
    }

    public void cancelEncryptionTrial() {
        var unused = tryAsk("POST", "/v1/encrypt/cancel");
    }

    /** Makes the agent take {@code encrypt} from its settings file. Returns false if it needs a restart for that. */
    public boolean applyEncryption() {
        return tryAsk("POST", "/v1/encrypt/apply")
                .filter(reply -> reply.status() == OK)
                .isPresent();
    }

    public Optional<List<Answers.OtherHost>> otherHosts() {
        return tryGet(
                "/v1/rollout",
                page -> page.lines().map(Answers.OtherHost::parse).toList());
    }

    /** Returns the values that some other members report for the mesh-wide settings, by the setting's key. */
    public Map<String, List<String>> settingsOfMembers() {
        return tryGet("/v1/shared", page -> Answers.byKey(page.lines())).orElse(Map.of());
    }

    public Printout settingsAsText() throws ExitException {
        return page("/v1/settings");
    }

    /** Returns the settings of the running agent, or nothing if no agent runs. */
    public Optional<Answers.Settings> settings() throws ExitException {
        try {
            return Optional.of(parse(required(send("GET", "/v1/settings")), Answers.Settings::parse));
        } catch (IOException e) {
            if (e instanceof ConnectException || Files.notExists(agent.socket())) {
                return Optional.empty();
            }
            throw noAnswer(e);
        }
    }

    public Answers.Offer offer() throws ExitException {
        String mesh = required(get("/v1/mesh"));
        String more = required(get("/v1/invite"));
        return parse(mesh, page -> Answers.Offer.parse(page, more));
    }

    public Answers.Targets targets() throws ExitException {
        return parse(accepted(get("/v1/monitoring")), Answers.Targets::parse);
    }

    public Printout leave() throws ExitException {
        return post("/v1/leave");
    }

    /** Asks the agent to leave the mesh. Returns its answer, even a refusal, or nothing if no agent runs. */
    public Optional<Printout> leaveIfRunning() {
        return tryAsk("POST", "/v1/leave").map(reply -> new Printout(reply.body()));
    }

    public Printout renumber() throws ExitException {
        return post("/v1/renumber");
    }

    public Printout rekey() throws ExitException {
        return post("/v1/rekey");
    }

    /** Restarts the agent. Returns false if none runs. Routes stay, even with {@code on-stop: leave}. */
    public boolean restart() {
        boolean runs = isRunning();
        if (runs) {
            // The agent may restart before it answers, so a missing answer is no error.
            var unused = tryAsk("POST", "/v1/restart");
        }
        return runs;
    }

    /** Gets a page, and returns what {@code parser} makes of it. The clients of the features use this method. */
    public <T> T value(String page, Function<String, T> parser) throws ExitException {
        return parse(accepted(get(page)), parser);
    }

    /** Gets two pages, and returns what {@code parser} makes of their bodies. */
    public <T> T value(String first, String second, BiFunction<String, String, T> parser) throws ExitException {
        String body = accepted(get(first));
        return value(second, other -> parser.apply(body, other));
    }

    /** Gets and parses a page. Returns nothing if the agent runs but cannot serve the page yet. */
    public <T> Optional<T> valueIfReady(String page, Function<String, T> parser) throws ExitException {
        Reply reply = get(page);
        return reply.status() == OK ? Optional.of(parse(reply.body(), parser)) : Optional.empty();
    }

    /** Requests and parses the page of a long-running job. {@code parser} also learns whether the job has ended. */
    public <T> T job(String method, String page, BiFunction<String, Boolean, T> parser) throws ExitException {
        Reply reply = ask(method, page);
        if (reply.status() != OK && reply.status() != ACCEPTED) {
            throw new ExitException(1, refusal(reply));
        }
        return parse(reply.body(), body -> parser.apply(body, reply.status() == OK));
    }

    /** Sends a request whose answer does not matter. */
    public void postIfRunning(String page) {
        var unused = tryAsk("POST", page);
    }

    private static String required(Reply reply) throws ExitException {
        if (reply.status() != OK) {
            throw ExitException.unavailable(refusal(reply));
        }
        return reply.body();
    }

    /** Returns the body of a 200 answer, and otherwise throws. 202 means that the agent has done only a part. */
    private static String accepted(Reply reply) throws ExitException {
        return switch (reply.status()) {
            case OK -> reply.body();
            case BAD_REQUEST -> throw ExitException.config(refusal(reply));
            case ACCEPTED, GATEWAY_TIMEOUT -> throw ExitException.unavailable(refusal(reply));
            default -> throw new ExitException(1, refusal(reply));
        };
    }

    private static String refusal(Reply reply) {
        return reply.status() == NOT_FOUND
                ? "the running agent is older than this command; "
                        + RunMode.of(System.getenv()).restart()
                : reply.body().stripTrailing();
    }

    public <T> T parse(String body, Function<String, T> parser) throws ExitException {
        try {
            return parser.apply(body);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    public ExitException invalid(String cause) {
        return ExitException.unavailable("the agent at " + agent.runDir() + " has supplied invalid data: "
                + Problem.printable(cause) + "; restart the agent, and try again");
    }

    public <T> Optional<T> tryGet(String page, Function<String, T> parser) {
        try {
            return tryAsk("GET", page)
                    .filter(reply -> reply.status() == OK)
                    .map(Reply::body)
                    .map(parser);
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    public Printout page(String page) throws ExitException {
        return new Printout(accepted(get(page)));
    }

    /** Like {@link #page}, but an agent that cannot answer yet counts as unavailable, so that a caller tries again. */
    public Printout pageIfStarted(String page) throws ExitException {
        Reply reply = get(page);
        if (reply.status() == UNAVAILABLE) {
            throw ExitException.unavailable(refusal(reply));
        }
        return new Printout(accepted(reply));
    }

    public Printout post(String page) throws ExitException {
        return new Printout(accepted(ask("POST", page)));
    }

    private Reply get(String page) throws ExitException {
        return ask("GET", page);
    }

    private Optional<Reply> tryAsk(String method, String page) {
        try {
            return Optional.of(isForUsers(page) ? askAsUser(page) : send(method, page));
        } catch (IOException | ExitException e) {
            return Optional.empty();
        }
    }

    private Reply send(String method, String page) throws IOException {
        return new ControlClient(agent.socket()).request(method, page);
    }

    private Reply ask(String method, String page) throws ExitException {
        try {
            return send(method, page);
        } catch (IOException e) {
            if (isForUsers(page)) {
                return askAsUser(page);
            }
            throw noAnswer(e);
        }
    }

    /** Returns whether this user may not use the control socket, but can get the page from the socket for users. */
    private boolean isForUsers(String page) {
        try {
            agent.socket().getFileSystem().provider().checkAccess(agent.socket(), AccessMode.WRITE);
            return false;
        } catch (IOException e) {
            return e instanceof AccessDeniedException && UserPages.has(page);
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

    private ExitException noAnswer(IOException failure) {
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

        return ExitException.unavailable("no agent is running at " + agent.runDir() + "; " + advice.get());
    }
}
