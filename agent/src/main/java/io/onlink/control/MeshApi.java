package io.onlink.control;

import io.onlink.base.error.Suggestions;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.thread.FatalErrors;
import io.onlink.control.Survey.Host;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.Code;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import io.onlink.extension.PageText;
import io.onlink.extension.Subsystem;
import io.onlink.feature.report.Refusals;
import io.onlink.feature.report.ReportCodec;
import io.onlink.feature.report.Requests;
import io.onlink.feature.report.Requests.Answer;
import io.onlink.feature.report.Requests.Outcome;
import io.onlink.feature.report.Requests.Page;
import io.onlink.feature.report.Requests.Question;
import io.onlink.feature.report.Roster;
import io.onlink.feature.report.SilentMembers;
import io.onlink.feature.rotation.RetiredKeys;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This class serves the pages of the agent's HTTP API that show other hosts, and asks the agents of those hosts for the
 * data. It also answers when other agents ask for this host's data. An instance exists only after this host has joined
 * the mesh and advertised its subnets.
 */
public final class MeshApi implements Subsystem {
    /**
     * Up to this many other agents are asked which hosts have left, or which mesh-wide settings they use. One agent is
     * not enough, because it may have just restarted and know as little as this agent.
     */
    private static final int WITNESSES = 5;

    /** At least this many nanoseconds pass between two questions to the peers that do not answer probes. */
    private static final long REFUSALS_PAUSE = TimeUnit.SECONDS.toNanos(2);

    private static final Response STARTING =
            Response.text(503, "this host has not joined the mesh yet; see 'onlink status'");
    private static final Response BUSY = Response.text(429, "too many commands are asking the other hosts; try again");

    /** This pattern matches control characters except newline, and the characters that reorder or hide text. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}&&[^\\n]]");

    private final Supplier<NodeStatus> status;
    private final Roster roster;
    private final Supplier<Map<String, String>> settings;
    private final Supplier<Set<String>> defaults;
    private final RetiredKeys retired;
    private final long startedAt = System.nanoTime();
    private long retiredDueAfter = TimeUnit.SECONDS.toNanos(10);
    private volatile boolean knowsRetired;
    private final Refusals refusals;
    private long refusalsAskedAt = System.nanoTime() - REFUSALS_PAUSE;
    private final Requests requests;
    private final SilentMembers silent;
    private boolean joined;

    private final Supplier<Set<String>> otherKeys;

    /**
     * Creates the HTTP endpoints that report on other hosts. The constructor sends nothing to other agents.
     *
     * @param status supplies this host's status
     * @param otherKeys supplies the addresses from which gossip with an unknown key has come in the last hour
     * @param settings supplies this host's values of the settings that should be equal on all hosts
     * @param defaults supplies the keys of the settings that are not named on this host
     * @param probes says which peers do not answer through the tunnel
     */
    public MeshApi(
            Supplier<NodeStatus> status,
            Supplier<Set<String>> otherKeys,
            Roster roster,
            Supplier<Map<String, String>> settings,
            Supplier<Set<String>> defaults,
            ProbeResults probes,
            RetiredKeys retired,
            Requests.Sender sender) {
        this.status = status;
        this.retired = retired;
        this.otherKeys = otherKeys;
        this.roster = roster;
        this.settings = settings;
        this.defaults = defaults;
        this.refusals = new Refusals(
                roster.name(),
                peer -> Stream.of(Family.values()).anyMatch(family -> probes.inUse(peer, family) == Trial.FAILS));
        this.requests = new Requests(sender, this::page);
        this.silent = new SilentMembers(roster.name(), System.nanoTime());
    }

    /** Returns the HTTP endpoints. They answer with the status 503 as long as {@code api} supplies no instance. */
    static List<Endpoint> endpoints(Supplier<Optional<MeshApi>> api) {
        BiFunction<String, BiFunction<MeshApi, String, CompletionStage<Response>>, Endpoint> later =
                (path, page) -> new Endpoint(
                        "GET",
                        path,
                        false,
                        rest -> api.get().map(mesh -> page.apply(mesh, rest)).orElse(now(STARTING)));
        return List.of(
                new Endpoint(
                        "GET",
                        "/targets",
                        true,
                        () -> api.get().map(MeshApi::targets).orElse(STARTING)),
                later.apply("/v1/monitoring", (mesh, any) -> now(TargetsPage.source(mesh.roster.members()))),
                later.apply(
                        "/v1/members",
                        (mesh, any) -> mesh.survey(false, all -> Response.lines(200, MembersPage.text(all)))),
                later.apply(
                        "/v1/members.json",
                        (mesh, any) -> mesh.survey(false, all -> Response.json(MembersPage.json(all)))),
                later.apply(
                        "/v1/paths/all",
                        (mesh, any) -> mesh.survey(true, all -> Response.lines(200, PairsPage.text(all)))),
                later.apply(
                        "/v1/paths.json/all",
                        (mesh, any) -> mesh.survey(true, all -> Response.json(PairsPage.json(all)))),
                later.apply("/v1/require", (mesh, any) -> mesh.survey(false, MembersPage::requireIsSafe)),
                later.apply(
                        "/v1/rollout",
                        (mesh, any) -> mesh.survey(false, all -> Response.lines(200, MembersPage.settings(all)))),
                later.apply("/v1/shared", (mesh, any) -> mesh.sharedSettings()),
                later.apply("/v1/status/", (mesh, name) -> mesh.statusOf(name, Page.STATUS)),
                later.apply("/v1/status.tty/", (mesh, name) -> mesh.statusOf(name, Page.STATUS_TABLE)),
                later.apply("/v1/status.json/", (mesh, name) -> mesh.statusOf(name, Page.STATUS_JSON)),
                later.apply("/v1/check/", (mesh, name) -> mesh.statusOf(name, Page.VERDICT)));
    }

    private static CompletionStage<Response> now(Response response) {
        return CompletableFuture.completedStage(response);
    }

    @Override
    public void start(Messenger messenger, Membership membership) {
        requests.listen(messenger);
    }

    @Override
    public void afterPass(PassReport report) {
        askWhoHasLeft(report);
        askForRetiredKeys(report, System.nanoTime());
        askWhoIsSilent(silent.afterPass(report, System.nanoTime()));
        askWhoRefuses(report, System.nanoTime());
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        refusals.describe(to);
        silent.describe(to);
    }

    @Override
    public void measure(Readings to) {
        Map<String, Long> namedHashes = new HashMap<>();
        Map<String, Long> defaultHashes = new HashMap<>();
        Set<String> unnamed = defaults.get();
        Comparison.hashes(settings.get())
                .forEach((key, hash) -> (unnamed.contains(key) ? defaultHashes : namedHashes).put(key, hash));
        to.set(Metric.SHARED_SETTING, namedHashes);
        to.set(Metric.DEFAULT_SETTING, defaultHashes);
    }

    private void askWhoRefuses(PassReport report, long now) {
        if (now - refusalsAskedAt < REFUSALS_PAUSE) {
            return;
        }
        Map<Long, NodeName> asked = report.news().known().stream()
                .filter(advert -> refusals.concerns(advert.name()))
                .limit(WITNESSES)
                .collect(Collectors.toMap(Advertisement::boot, Advertisement::name, (one, other) -> one));
        if (asked.isEmpty()) {
            refusals.hear(Map.of());
            return;
        }
        refusalsAskedAt = now;
        requests.ask(List.copyOf(asked.keySet()), new Question(Page.REPORT, Report.MAX_PATHS))
                .ifPresent(answers -> FatalErrors.onResult(answers, byBoot -> {
                    Map<NodeName, Report> reports = new HashMap<>();
                    asked.forEach((boot, name) -> Optional.ofNullable(byBoot.get(boot))
                            .filter(answer -> answer.outcome() == Outcome.OK)
                            .flatMap(answer -> new ReportCodec().decode(answer.body(), Report.MAX_PATHS))
                            .ifPresent(found -> reports.put(name, found)));
                    refusals.hear(reports);
                }));
    }

    private void askWhoIsSilent(List<Long> boots) {
        if (!boots.isEmpty()) {
            requests.ask(boots, new Question(Page.SILENT, 0))
                    .ifPresent(answers -> FatalErrors.onResult(
                            answers,
                            byBoot -> silent.hear(byBoot.values().stream()
                                    .filter(answer -> !answer.outcome().isTemporary())
                                    .map(answer -> new String(answer.body(), StandardCharsets.UTF_8))
                                    .toList())));
        }
    }

    /**
     * Asks other agents whether previously known peers that are now missing from gossip have left the mesh while this
     * agent was stopped. This method asks only once, as soon as gossip has delivered the complete member list.
     */
    private void askWhoHasLeft(PassReport report) {
        if (joined || !report.status().viewComplete()) {
            return;
        }
        joined = true;
        if (!report.status().silent().isEmpty() || !roster.gone().isEmpty()) {
            requests.ask(witnesses(), new Question(Page.LEFT, 0))
                    .ifPresent(answers -> FatalErrors.onResult(
                            answers,
                            byBoot -> roster.haveLeft(byBoot.values().stream()
                                    .flatMap(answer -> ReportCodec.decodeBoots(answer.body()))
                                    .collect(Collectors.toSet()))));
        }
    }

    /**
     * Asks the oldest members which keys were retired before this host joined. The question waits for the end of the
     * start, and ever longer while nobody answers, because all hosts ask the same members.
     */
    private void askForRetiredKeys(PassReport report, long now) {
        if (knowsRetired
                || now - startedAt < retiredDueAfter
                || report.members().alive() == 0) {
            return;
        }
        retiredDueAfter = 2 * (now - startedAt);
        List<Long> oldest = report.news().alive().stream()
                .filter(advert -> advert.seniority() > 0)
                .sorted(Comparator.comparingLong(Advertisement::seniority))
                .limit(WITNESSES)
                .map(Advertisement::boot)
                .toList();
        requests.ask(oldest, new Question(Page.RETIRED, 0))
                .ifPresent(answers -> FatalErrors.onResult(answers, byBoot -> {
                    retired.hear(byBoot.values().stream()
                            .flatMap(answer -> new String(answer.body(), StandardCharsets.UTF_8).lines()));
                    knowsRetired = byBoot.values().stream()
                            .anyMatch(answer -> !answer.outcome().isTemporary());
                }));
    }

    private List<Long> witnesses() {
        return roster.members().stream()
                .filter(MemberStatus::canBeAsked)
                .map(MemberStatus::boot)
                .sorted()
                .limit(WITNESSES)
                .toList();
    }

    /**
     * Asks a few other members for their values of the settings that should be equal on all hosts. The response has a
     * {@code KEY=VALUE} line for each member and each setting that is named there.
     */
    private CompletionStage<Response> sharedSettings() {
        return requests.ask(witnesses(), new Question(Page.REPORT, 0))
                .map(answers -> answers.thenApply(byBoot -> Response.lines(
                        200,
                        byBoot.values().stream()
                                .filter(answer -> answer.outcome() == Outcome.OK)
                                .flatMap(answer -> new ReportCodec().decode(answer.body(), 0).stream())
                                .flatMap(report -> report.settings().entrySet().stream()
                                        .filter(one -> !report.defaults().contains(one.getKey())))
                                .map(one -> UNSAFE.matcher(one.getKey() + "=" + one.getValue())
                                                .replaceAll("?") + "\n")
                                .collect(Collectors.joining()))))
                .orElse(now(BUSY));
    }

    /**
     * Returns the mesh's hosts as Prometheus scrape targets. Returns an error as long as this host does not know all
     * members, so that Prometheus keeps its current targets.
     */
    private Response targets() {
        return roster.isComplete()
                ? Response.json(TargetsPage.json(roster.members()))
                : Response.text(503, "this host does not know the whole mesh yet");
    }

    private byte[] page(Question question) {
        return switch (question.page()) {
            case REPORT ->
                ReportCodec.encode(Report.of(status.get(), settings.get(), defaults.get(), question.maxPaths()));
            case STATUS -> bytes(StatusPage.text(status.get()));
            case STATUS_TABLE -> bytes(StatusTable.withoutColour(status.get()));
            case STATUS_JSON -> bytes(StatusJson.status(status.get()));
            case VERDICT -> bytes(StatusPage.verdict(status.get()) + "\n");
            case LEFT -> ReportCodec.encodeBoots(roster.left());
            case SILENT -> bytes(silent.answer());
            case RESERVED -> bytes(roster.reserved().text(Requests.MAX_BYTES));
            case RETIRED -> bytes(String.join("\n", retired.all()));
        };
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private CompletionStage<Response> survey(boolean withPaths, Function<Survey, Response> render) {
        List<MemberStatus> all = roster.members();
        int maxPaths = withPaths ? PairsPage.pathsEach(all.size()) : 0;
        List<Long> asked = all.stream()
                .filter(MemberStatus::canBeAsked)
                .map(MemberStatus::boot)
                .toList();
        return requests.ask(asked, new Question(Page.REPORT, maxPaths))
                .map(answers -> answers.thenApply(byBoot -> render.apply(survey(all, byBoot, maxPaths))))
                .orElse(now(BUSY));
    }

    private Survey survey(List<MemberStatus> all, Map<Long, Answer> answers, int maxPaths) {
        NodeStatus own = status.get();
        Map<String, Problem> known = new HashMap<>();
        own.causes().forEach(problem -> known.putIfAbsent(problem.subject(), problem));
        Set<String> addresses = otherKeys.get();
        all.stream()
                .filter(member -> member.kind() == MemberStatus.Kind.SILENT || member.kind() == MemberStatus.Kind.DEAD)
                .filter(member -> addresses.contains(member.address().shown().toString()))
                .forEach(member -> known.put(
                        member.name().text(),
                        Code.WRONG_KEY.error("it has used a mesh key that this host does not have")));
        ReportCodec codec = new ReportCodec();
        List<Host> hosts = new ArrayList<>();
        for (MemberStatus member : all) {
            Optional<Answer> answer = Optional.ofNullable(answers.get(member.boot()));
            Optional<Report> report = Optional.empty();
            if (member.kind() == MemberStatus.Kind.SELF) {
                report = Optional.of(Report.of(own, settings.get(), defaults.get(), maxPaths));
            } else if (isOk(answer)) {
                report = codec.decode(answer.orElseThrow().body(), maxPaths);
            }
            Optional<Problem> cause =
                    Optional.ofNullable(known.get(member.name().text()));
            hosts.add(
                    report.isPresent()
                            ? Host.reporting(member, report.get())
                            : Host.missing(member, cause, wasAsked(answer), failure(answer)));
        }
        return new Survey(
                hosts,
                own.viewComplete(),
                roster.gone().stream().map(NodeName::text).toList());
    }

    private static boolean isOk(Optional<Answer> answer) {
        return answer.isPresent() && answer.get().outcome() == Outcome.OK;
    }

    private static boolean wasAsked(Optional<Answer> answer) {
        return answer.isEmpty() || answer.get().outcome() != Outcome.NOT_ASKED;
    }

    private static String failure(Optional<Answer> answer) {
        if (answer.isEmpty()) {
            return "its agent did not answer within 2 s; see 'onlink status' there";
        }
        return switch (answer.get().outcome()) {
            case BUSY -> "its agent gets too many requests; try again";
            case NOT_ASKED -> "the agent of this host was too slow to ask it; try again";
            case TOO_LARGE -> "its answer is too long; run 'onlink status' there";
            case OK, UNKNOWN -> "its agent's answer cannot be read";
        };
    }

    /** Fetches a status page of the host with this name or address. The HTTP status is 504 if no answer comes. */
    private CompletionStage<Response> statusOf(String name, Page page) {
        List<MemberStatus> all = roster.members();
        List<NodeName> named =
                NodeName.called(name, all.stream().map(MemberStatus::name).toList());
        Predicate<MemberStatus> isAt = one -> one.address().shown().toString().equals(name);
        List<NodeName> called =
                named.isEmpty() && all.stream().noneMatch(isAt) ? status.get().called(name) : named;
        if (called.size() > 1) {
            return now(Response.text(409, PageText.ambiguous(name, called)));
        }
        List<MemberStatus> found = all.stream()
                .filter(one -> called.contains(one.name()) || isAt.test(one))
                .toList();
        List<NodeName> names = found.stream().map(MemberStatus::name).distinct().toList();
        if (names.size() > 1 && found.stream().anyMatch(one -> one.address().behindNat())) {
            return now(Response.text(409, PageText.ambiguous(name, names)));
        }
        if (found.isEmpty()) {
            String similar = Suggestions.suggest(
                    name, all.stream().map(one -> one.name().text()).toList());
            return now(Response.text(
                    409,
                    "the mesh has no host '" + Report.clipped(name, Report.MAX_WORD) + "'"
                            + (similar.isEmpty() ? "; 'onlink members' lists all" : similar)));
        }
        MemberStatus member = found.get(0);
        if (member.kind() == MemberStatus.Kind.SELF) {
            return now(response(page, page(new Question(page, 0))));
        }
        if (!member.canBeAsked()) {
            return now(whyNotAsked(name, member));
        }
        return requests.ask(List.of(member.boot()), new Question(page, 0))
                .map(answers -> answers.thenApply(byBoot -> {
                    Optional<Answer> answer = Optional.ofNullable(byBoot.get(member.boot()));
                    if (isOk(answer)) {
                        return response(page, answer.orElseThrow().body());
                    }
                    return Response.text(answer.isEmpty() ? 504 : 502, name + ": " + failure(answer));
                }))
                .orElse(now(BUSY));
    }

    /**
     * Returns the error for a member whose agent cannot be queried for its status, because the member is dead, does not
     * answer gossip, or has no subnet yet. {@code name} is the name that the user typed.
     */
    static Response whyNotAsked(String name, MemberStatus member) {
        return switch (member.kind()) {
            case DEAD ->
                Response.text(
                        504,
                        name + " is dead: its routes were removed at "
                                + member.deadSince().orElseThrow());
            case SILENT ->
                Response.text(504, "the agent of " + name + " is silent; run 'onlink status' on " + member.address());
            default -> Response.text(409, name + " has no subnet yet; run 'onlink status' there");
        };
    }

    static Response response(Page page, byte[] body) {
        String text = UNSAFE.matcher(new String(body, StandardCharsets.UTF_8)).replaceAll("?");
        return page == Page.STATUS_JSON
                ? Response.json(text)
                : Response.lines(page == Page.VERDICT && !text.equals(StatusPage.HEALTHY + "\n") ? 409 : 200, text);
    }

    @Override
    public void close() {
        requests.close();
    }
}
