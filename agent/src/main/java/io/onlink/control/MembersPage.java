package io.onlink.control;

import io.onlink.base.config.Setting;
import io.onlink.base.http.Json;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Survey.Host;
import io.onlink.core.mesh.Feature;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.NodeStatus.Line;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import io.onlink.extension.PageText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of {@code onlink members}, described in docs/reference/output.md. */
final class MembersPage {
    /** The settings that decide which claims get routes. */
    private static final Set<String> RULES =
            Set.of(Setting.OVERLAY_CIDR.key(), Setting.MIN_PREFIX_LENGTH.key(), Setting.AUTHORITY.key());

    private static final int MAX_VALUES = 8;

    private MembersPage() {}

    /** Whether all hosts can set {@code encrypt: require}: yes, no, unknown or in_use; and the hosts that are the reason. */
    private record Require(String safe, List<String> hosts, String text) {}

    static String text(Survey survey) {
        List<List<String>> rows = new ArrayList<>(
                List.of(List.of("NAME", "ADDRESS", "SUBNETS", "VERSION", "STATE", "ENCRYPTION", "PROBLEM")));
        for (Host host : survey.hosts()) {
            MemberStatus member = host.member();
            rows.add(Stream.of(
                            host.name(),
                            member.address().toString(),
                            subnets(member),
                            member.version(),
                            state(host),
                            encryption(host),
                            host.problem())
                    .map(cell -> cell.isEmpty() ? "-" : cell)
                    .toList());
        }
        List<Line> lines = new ArrayList<>(survey.warning().toList());
        Comparison comparison = Comparison.of(survey);
        comparison.differences().forEach((setting, values) -> {
            lines.add(new Line("differs", setting + ": " + text(values)));
            if (RULES.contains(setting)) {
                lines.add(new Line(
                        "fix",
                        "make it equal first: hosts may refuse each other's subnets, and that looks like a firewall"));
            }
            comparison.fixes(setting).stream()
                    .map(fix -> new Line("fix", fix))
                    .filter(fix -> !lines.contains(fix))
                    .forEach(lines::add);
        });
        comparison.variations().forEach((key, values) -> lines.add(new Line("varies", key + ": " + variation(values))));
        own(survey).forEach(lines::add);
        survey.relayed().forEach(lines::add);
        lines.add(new Line("encrypt", require(survey).text));
        return PageText.table(rows) + "\n" + PageText.aligned(lines.stream());
    }

    /** Names the hosts that keep their own values in place of the mesh's. */
    private static Stream<Line> own(Survey survey) {
        Map<String, List<String>> hosts = new TreeMap<>();
        for (Host host : survey.withSubnets()) {
            host.report()
                    .map(report -> report.settings().get(Report.OWN_SETTINGS))
                    .ifPresent(keys -> hosts.computeIfAbsent(keys, any -> new ArrayList<>())
                            .add(host.name()));
        }
        return hosts.isEmpty() ? Stream.empty() : Stream.of(new Line("own", text(hosts)));
    }

    /** One host with dozens of subnets must not widen all rows. */
    private static String subnets(MemberStatus member) {
        List<Prefix> first = Stream.of(Family.values())
                .flatMap(family -> family.among(member.subnets()).stream().limit(1))
                .toList();
        int more = member.subnets().size() - first.size();
        return first.stream().map(Prefix::toString).collect(Collectors.joining(",", "", more == 0 ? "" : ",+" + more));
    }

    private static String state(Host host) {
        return host.state().label().replace('_', '-');
    }

    /** Such as "prefer:7/9": the setting, and with how many of its peers the host encrypts. */
    private static String encryption(Host host) {
        String mode = host.state() == Survey.State.DEAD ? "" : host.encrypt();
        return mode
                + host.report()
                        .filter(report -> !mode.equals("off") || report.encrypted() > 0)
                        .map(report -> ":" + report.encrypted() + "/" + report.peers())
                        .orElse("");
    }

    private static String text(Map<String, List<String>> values) {
        return values.entrySet().stream()
                .sorted(Comparator.comparingInt(value -> value.getValue().size()))
                .map(value -> value.getKey() + " on " + Problem.some(value.getValue()))
                .collect(Collectors.joining("; "));
    }

    /** Each host may have its own value of such a setting, and thousands of values must not become one line. */
    private static String variation(Map<String, List<String>> values) {
        return values.size() > MAX_VALUES
                ? values.size() + " values; 'onlink members --json' lists them"
                : text(values);
    }

    private static Require require(Survey survey) {
        if (names(survey, host -> !host.encrypt().equals("require")).isEmpty() && survey.complete()) {
            String hosts = survey.off().isEmpty() ? "all hosts" : "all live hosts";
            return new Require("in_use", List.of(), hosts + " require encryption");
        }
        List<String> unable = names(
                survey,
                host -> !host.member().features().contains(Feature.KEY_EXCHANGE)
                        && host.report()
                                .filter(report -> report.encrypted() == report.peers())
                                .isEmpty());
        if (!unable.isEmpty()) {
            return new Require(
                    "no",
                    unable,
                    "require is not safe: it would cut off " + Problem.some(unable)
                            + "; upgrade Onlink there, or load xfrm_user");
        }
        List<String> plain = names(
                survey,
                host -> host.report()
                        .filter(report -> report.encrypted() < report.peers())
                        .isPresent());
        List<String> troubled = names(
                survey,
                host -> host.report()
                        .filter(report -> report.encrypted() < report.peers() && report.problems() > 0)
                        .isPresent());
        if (!troubled.isEmpty()) {
            return new Require(
                    "no",
                    plain,
                    "not all pairs of " + Problem.some(troubled) + " encrypt; first follow 'onlink status' there");
        }
        if (!plain.isEmpty()) {
            // The mesh's value does not reach a pair whose hosts both name their own.
            List<String> own = names(
                    survey,
                    host -> host.report()
                            .filter(report -> report.encrypted() < report.peers()
                                    && report.settings().containsKey(Setting.ENCRYPT.key())
                                    && !report.defaults().contains(Setting.ENCRYPT.key()))
                            .isPresent());
            return new Require(
                    "no",
                    plain,
                    "some traffic of " + Problem.some(plain) + " is not encrypted; to encrypt all traffic, run "
                            + (own.size() > 1 ? "'onlink unset encrypt' on " + Problem.some(own) + ", and then " : "")
                            + "'onlink set --all encrypt=require'");
        }
        if (!survey.off().isEmpty()) {
            return new Require(
                    "unknown",
                    survey.off(),
                    "require may cut off hosts that are off: " + Problem.some(survey.off())
                            + "; start them, or forget them as 'onlink status' advises");
        }
        // One end of a pair is enough to judge it.
        List<String> unknown = names(survey, host -> host.report().isEmpty());
        if (unknown.size() > 1 || !survey.complete()) {
            return new Require(
                    "unknown",
                    unknown,
                    "require may not be safe: "
                            + (survey.complete()
                                    ? "there is no report of " + Problem.some(unknown)
                                    : "hosts may be missing"));
        }
        return new Require("yes", List.of(), "require is safe: all pairs of hosts encrypt");
    }

    private static List<String> names(Survey survey, Predicate<Host> which) {
        return survey.withSubnets().stream().filter(which).map(Host::name).toList();
    }

    /** The status is 409 unless all pairs encrypt already, so that {@code encrypt: require} would change nothing. */
    static Response requireIsSafe(Survey survey) {
        Require require = require(survey);
        return Response.text(require.safe.equals("yes") ? 200 : 409, require.text);
    }

    /** For {@code onlink set}: a line for each other host, with its name. Node IP and {@code KEY=VALUE} settings follow if it has reported, after tabs. A host without a subnet has only its node IP. */
    static String settings(Survey survey) {
        Stream<String> present = survey.hosts().stream()
                .filter(host -> host.member().kind() != MemberStatus.Kind.SELF && host.state() != Survey.State.DEAD)
                .map(host -> host.name()
                        + host.report()
                                .filter(any -> host.member().kind() == MemberStatus.Kind.ALIVE)
                                .map(report -> "\t" + host.member().address().reachedAt()
                                        + report.settings().entrySet().stream()
                                                .map(one -> "\t" + one.getKey() + "=" + one.getValue())
                                                .collect(Collectors.joining()))
                                .orElse(
                                        host.state() == Survey.State.CHOOSING
                                                        && !host.member()
                                                                .address()
                                                                .behindNat()
                                                ? "\t" + host.member().address().reachedAt()
                                                : ""));
        return Stream.concat(present, survey.off().stream())
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    static String json(Survey survey) {
        Require require = require(survey);
        Comparison comparison = Comparison.of(survey);
        return Json.text(Json.object(
                        "complete", survey.complete(),
                        "members",
                                survey.hosts().stream().map(MembersPage::member).toList(),
                        "differences", comparison.differences(),
                        "variations", comparison.variations(),
                        "require", Json.object("safe", require.safe, "hosts", require.hosts)))
                + "\n";
    }

    private static Map<String, Object> member(Host host) {
        MemberStatus member = host.member();
        Map<String, Object> object = Json.object(
                "name",
                member.name(),
                "node_ip",
                member.address().shown(),
                "subnets",
                member.subnets(),
                "state",
                host.state().label());
        if (member.address().behindNat()) {
            object.put("behind_nat", true);
        }
        member.deadSince()
                .ifPresentOrElse(
                        time -> object.put("dead_since", time),
                        () -> object.putAll(Json.object("version", member.version(), "encrypt", host.encrypt())));
        host.report()
                .ifPresent(report -> object.putAll(Json.object(
                        "peers",
                        report.peers(),
                        "reached",
                        report.reached(),
                        "encrypted",
                        report.encrypted(),
                        "problems",
                        report.problems())));
        host.report()
                .map(Report::relayed)
                .filter(text -> !text.isEmpty())
                .ifPresent(text -> object.put("relayed", text));
        if (!host.problem().isEmpty()) {
            object.put("problem", Json.object("code", host.problemCode(), "text", host.problem()));
        }
        return object;
    }
}
