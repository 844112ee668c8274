package io.onlink.control;

import io.onlink.base.http.Json;
import io.onlink.control.Survey.Host;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.NodeStatus.Line;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import io.onlink.core.status.Report.PeerPath;
import io.onlink.extension.PageText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The output of {@code onlink paths --all}, described in docs/reference/output.md. Dead hosts have no paths. */
final class PairsPage {
    /** Up to this number of hosts there is a matrix. It then fits into 80 columns. */
    static final int MAX_MATRIX = 20;

    /** About the most paths that all reports list together. */
    private static final int MAX_PATHS = 5_000;

    /** The maximum number of bad paths in the text. */
    private static final int MAX_LINES = 100;

    private static final String LEGEND =
            "ok: packets pass; ~: some pass; NO: none pass; ?: not known. The row is the sender.\n";

    private PairsPage() {}

    /** How many paths each of this many hosts is asked for. */
    static int pathsEach(int hosts) {
        return Math.max(1, Math.min(Report.MAX_PATHS, MAX_PATHS / hosts));
    }

    /** In a small mesh, a host that lists no path to another one has no route there. */
    private static List<PeerPath> paths(Host from, Survey survey) {
        Map<String, PeerPath> paths = new TreeMap<>();
        from.report()
                .ifPresent(report ->
                        report.paths().forEach(path -> paths.put(path.peer(), withCause(path, from, survey))));
        if (from.report().filter(Report::allPaths).isPresent() && survey.hosts().size() <= Report.MAX_PATHS) {
            survey.withSubnets().stream()
                    .filter(to -> !to.name().equals(from.name())
                            && !to.member().subnets().isEmpty())
                    .forEach(to -> paths.putIfAbsent(
                            to.name(), PeerPath.unrouted(to.name(), from.name() + " does not know that host")));
        }
        return List.copyOf(paths.values());
    }

    /** To the probes of the sender, a peer without a route back looks like a firewall. */
    private static PeerPath withCause(PeerPath path, Host from, Survey survey) {
        if (!path.isBad() || path.up() || path.isUnrouted()) {
            return path;
        }
        return survey.hosts().stream()
                .filter(to -> to.name().equals(path.peer()))
                .flatMap(to -> to.report().stream())
                .flatMap(report -> report.paths().stream())
                .filter(back -> back.peer().equals(from.name()) && back.isUnrouted())
                .findFirst()
                .map(back ->
                        PeerPath.unrouted(path.peer(), path.peer() + " has no route back, and says: " + back.text()))
                .orElse(path);
    }

    /** Bad paths of a host that are not listed. In a large mesh, these include the hosts that it does not know. */
    private static int omitted(Host host, Survey survey, int routable) {
        return host.report()
                .filter(report -> !report.allPaths() || survey.hosts().size() > Report.MAX_PATHS)
                .map(report -> Math.max(
                        0,
                        Math.max(report.badPaths(), routable - 1 - report.peers())
                                - (int) report.paths().stream()
                                        .filter(PeerPath::isBad)
                                        .count()))
                .orElse(0);
    }

    private static int routable(Survey survey) {
        return (int) survey.hosts().stream()
                .filter(host -> host.member().kind() != MemberStatus.Kind.REFUSED
                        && !host.member().subnets().isEmpty())
                .count();
    }

    static String text(Survey survey) {
        int routable = routable(survey);
        List<String> incomplete = new ArrayList<>();
        List<Host> hosts = survey.withSubnets();
        List<Line> lines = new ArrayList<>(survey.warning().toList());
        long bad = 0;
        int listed = 0;
        for (Host from : hosts) {
            int omitted = omitted(from, survey, routable);
            bad += omitted;
            for (PeerPath path :
                    paths(from, survey).stream().filter(PeerPath::isBad).toList()) {
                bad++;
                if (listed < MAX_LINES) {
                    listed++;
                    lines.add(new Line("path", from.name() + " to " + path.peer() + ": " + path.text()));
                } else {
                    omitted++;
                }
            }
            if (omitted > 0) {
                incomplete.add(from.name());
            }
        }
        if (bad > listed) {
            lines.add(new Line(
                    "more",
                    StatusPage.count(bad - listed, "bad path") + " of " + Problem.some(incomplete)
                            + "; see 'onlink status NAME'"));
        }
        survey.relayed().forEach(lines::add);
        survey.hosts().stream()
                .filter(host -> host.report().isEmpty())
                .collect(Collectors.groupingBy(
                        Host::state, TreeMap::new, Collectors.mapping(Host::name, Collectors.toList())))
                .forEach((state, names) -> lines.add(new Line(state.label().replace('_', '-'), Problem.some(names))));
        long reporting =
                hosts.stream().filter(host -> host.report().isPresent()).count();
        long passing = hosts.stream()
                .flatMap(host -> host.report().stream())
                .mapToLong(Report::reached)
                .sum();
        lines.add(new Line(
                "paths",
                passing + " pass, " + bad + (bad == 1 ? " is" : " are") + " bad; " + reporting + " of "
                        + StatusPage.count(hosts.size(), "host") + " answered"));
        return (hosts.size() <= MAX_MATRIX ? matrix(hosts, survey) + LEGEND + "\n" : "")
                + PageText.aligned(lines.stream());
    }

    /** Names can be long, so the columns have the numbers of the rows. */
    private static String matrix(List<Host> hosts, Survey survey) {
        int width = hosts.stream().mapToInt(host -> host.name().length()).max().orElse(0);
        StringBuilder text = new StringBuilder(" ".repeat(width + 4));
        IntStream.rangeClosed(1, hosts.size()).forEach(column -> text.append(cell(column)));
        for (int row = 0; row < hosts.size(); row++) {
            Host from = hosts.get(row);
            List<PeerPath> paths = paths(from, survey);
            text.append('\n').append(cell(row + 1)).append(' ').append(PageText.pad(from.name(), width));
            for (Host to : hosts) {
                Optional<PeerPath> path = paths.stream()
                        .filter(one -> one.peer().equals(to.name()))
                        .findFirst();
                text.append(
                        cell(to.equals(from) ? "-" : path.map(PairsPage::mark).orElse("?")));
            }
        }
        return text + "\n\n";
    }

    private static String cell(Object content) {
        return " ".repeat(3 - content.toString().length()) + content;
    }

    private static String mark(PeerPath path) {
        if (path.isBad()) {
            return path.up() ? "~" : "NO";
        }
        return path.up() ? "ok" : "?";
    }

    static String json(Survey survey) {
        int routable = routable(survey);
        boolean all = survey.withSubnets().size() <= MAX_MATRIX;
        List<Map<String, Object>> hosts = survey.hosts().stream()
                .map(host -> Json.object(
                        "name", host.name(), "state", host.state().label(), "omitted", omitted(host, survey, routable)))
                .toList();
        List<Map<String, Object>> paths = survey.hosts().stream()
                .flatMap(from -> paths(from, survey).stream()
                        .filter(path -> all || path.isBad())
                        .map(path -> Json.object(
                                "from",
                                from.name(),
                                "to",
                                path.peer(),
                                "verdict",
                                path.verdict(),
                                "up",
                                path.up(),
                                "carrier",
                                path.carrier(),
                                "text",
                                path.text())))
                .toList();
        return Json.text(Json.object("complete", survey.complete(), "bad_only", !all, "hosts", hosts, "paths", paths))
                + "\n";
    }
}
