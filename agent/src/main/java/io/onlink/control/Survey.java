package io.onlink.control;

import io.onlink.base.config.Setting;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.NodeStatus.Line;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All hosts of the mesh, each with its own report or the reason why there is none.
 *
 * @param hosts ordered by name
 * @param complete whether this host knows the whole mesh
 * @param gone the names of the lasting hosts that have lost their routes without a leave, however long ago
 */
record Survey(List<Host> hosts, boolean complete, List<String> gone) {
    private static final int MAX_RELAYED = 100;

    /** Whether a host has reported, and why not. */
    enum State {
        OK,
        PROBLEM,
        /** It has no subnet yet. */
        CHOOSING,
        /** Gossip hears its agent, but no usable reply has come. */
        NO_ANSWER,
        /** This host was too slow to ask it. */
        NOT_ASKED,
        /** Gossip does not hear its agent, and its routes stay. */
        SILENT,
        DEAD;

        /** The name in JSON. */
        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One host.
     *
     * @param problemCode empty if the problem has none
     * @param problem the worst one by its own report; without a report, what this host knows. May be empty
     */
    record Host(MemberStatus member, State state, Optional<Report> report, String problemCode, String problem) {
        String name() {
            return member.name().text();
        }

        /** Its setting: off, prefer or require. Only the report tells prefer from off if its kernel has no ESP. */
        String encrypt() {
            return report.map(one -> one.settings().get(Setting.ENCRYPT.key())).orElse(member.encrypt());
        }

        static Host reporting(MemberStatus member, Report report) {
            return new Host(
                    member,
                    report.problems() == 0 ? State.OK : State.PROBLEM,
                    Optional.of(report),
                    report.problemCode(),
                    report.problem());
        }

        /**
         * A host without a report.
         *
         * @param known this host's worst problem with it
         * @param why it has no report, if gossip hears its agent
         */
        static Host missing(MemberStatus member, Optional<Problem> known, boolean asked, String why) {
            State state = switch (member.kind()) {
                case DEAD -> State.DEAD;
                case SILENT -> State.SILENT;
                case CHOOSING -> State.CHOOSING;
                default -> asked ? State.NO_ANSWER : State.NOT_ASKED;
            };
            String otherwise = member.deadSince()
                    .map(time -> "its routes were removed at " + time)
                    .orElse(state == State.NO_ANSWER || state == State.NOT_ASKED ? why : "");
            return new Host(
                    member,
                    state,
                    Optional.empty(),
                    known.map(one -> one.code().label()).orElse(""),
                    known.map(Problem::text).orElse(otherwise));
        }
    }

    /** The hosts that traffic can go to. */
    List<Host> withSubnets() {
        return hosts.stream()
                .filter(host -> host.state != State.DEAD && host.state != State.CHOOSING)
                .toList();
    }

    /** The names of the hosts that are off, and may return with their old settings. */
    List<String> off() {
        return Stream.concat(
                        gone.stream(),
                        hosts.stream().filter(host -> host.state == State.DEAD).map(Host::name))
                .distinct()
                .sorted()
                .toList();
    }

    /** A line if the list may lack hosts. */
    Stream<Line> warning() {
        return complete
                ? Stream.empty()
                : Stream.of(new Line(
                        "view", "incomplete: this host does not know the whole mesh yet; see 'onlink status'"));
    }

    /** A line for each of the first hosts that use a relay. */
    Stream<Line> relayed() {
        return hosts.stream()
                .flatMap(host -> host
                        .report()
                        .map(Report::relayed)
                        .filter(text -> !text.isEmpty())
                        .map(text -> new Line("relayed", host.name() + " to " + text))
                        .stream())
                .limit(MAX_RELAYED);
    }
}
