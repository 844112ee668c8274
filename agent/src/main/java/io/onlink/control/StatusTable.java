package io.onlink.control;

import io.onlink.base.inet.Prefix;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.NodeStatus.Line;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.PeerStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The output of {@code onlink status} on a terminal, with the colour codes of ECMA-48 section 8.3.117. */
final class StatusTable {
    /** With more peers than this, the table has only the first of those that are not ok. */
    private static final int MAX_ROWS = 20;

    private static final String BOLD = "1";
    private static final String RED = "1;31";
    private static final String GREEN = "32";
    private static final String YELLOW = "33";

    /** Verdict and problems say the same. */
    private static final Set<String> HIDDEN = Set.of("tunnel", "view", "subnet", "isolated");

    private StatusTable() {}

    static String text(NodeStatus status) {
        StringBuilder text = new StringBuilder();
        text.append(colour(status.errors() == 0 ? GREEN : RED, StatusPage.verdict(status)));
        text.append(": ").append(StatusPage.summary(status)).append('\n');
        for (Line line : StatusPage.causes(status)) {
            String colour = line.label().equals("problem") ? RED : line.label().equals("note") ? YELLOW : BOLD;
            text.append(colour(colour, StatusPage.pad(line.label(), 10)))
                    .append(line.text())
                    .append('\n');
        }
        if (!status.peers().isEmpty()) {
            peers(status.peers(), text.append('\n'));
        }
        Stream<Line> facts = status.facts().stream()
                .filter(line -> !HIDDEN.contains(line.label()))
                .map(line -> line.label().equals("filter") ? new Line("guard", line.text()) : line);
        return text + "\n" + StatusPage.aligned(facts);
    }

    /** For another host, which lets no escape sequence pass. */
    static String withoutColour(NodeStatus status) {
        return text(status).replaceAll("\u001b\\[[0-9;]*m", "");
    }

    private static void peers(List<PeerStatus> peers, StringBuilder text) {
        boolean all = peers.size() <= MAX_ROWS;
        List<PeerStatus> shown = peers.stream()
                .filter(peer -> all || !isWell(peer))
                .limit(MAX_ROWS)
                .toList();
        List<List<String>> rows = new ArrayList<>(
                List.of(List.of("PEER", "ADDRESS", "SUBNETS", "PING", "CARRIER", "ROUND TRIP", "STATE")));
        shown.forEach(one -> rows.add(List.of(
                one.peer().name().text(),
                one.peer().hostAddress().toString(),
                Prefix.joined(one.peer().subnets()),
                one.address().toString(),
                one.carrier(),
                StatusPage.roundTrip(one),
                state(one))));
        if (!shown.isEmpty()) {
            String[] headAndRows = StatusPage.table(rows).split("\n", 2);
            text.append(colour(BOLD, headAndRows[0])).append('\n').append(headAndRows[1]);
        }
        if (!all) {
            Map<String, Long> rest = new TreeMap<>();
            Set<PeerStatus> listed = new HashSet<>(shown);
            peers.stream()
                    .filter(peer -> !listed.contains(peer))
                    .forEach(peer -> rest.merge(state(peer) + " by " + peer.carrier(), 1L, Long::sum));
            rest.forEach((kind, count) -> text.append(StatusPage.count(count, shown.isEmpty() ? "peer" : "more peer"))
                    .append(": ")
                    .append(kind)
                    .append('\n'));
            text.append("'onlink paths' lists all\n");
        }
    }

    /** The output of {@code onlink paths} on a terminal. */
    static String paths(NodeStatus status) {
        if (status.paths().isEmpty()) {
            return StatusPage.paths(status);
        }
        List<List<String>> rows = new ArrayList<>(
                List.of(List.of("PEER", "TUNNEL ADDRESS", "CARRIER", "ROUND TRIP", "LOSS", "MTU", "STATE")));
        status.peers().stream()
                .flatMap(peer -> peer.paths().stream())
                .forEach(path -> rows.add(List.of(
                        path.peer().text(),
                        path.address().toString(),
                        path.carrier(),
                        path.roundTrip(),
                        path.verdict() == PathVerdict.NOT_PROBED ? "-" : Math.round(path.loss() * 100) + "%",
                        path.mtu() == 0 ? "-" : Integer.toString(path.mtu()),
                        path.text())));
        return StatusPage.table(rows);
    }

    private static boolean isWell(PeerStatus peer) {
        return peer.lost().isEmpty()
                && peer.paths().stream()
                        .allMatch(path -> path.verdict() == PathVerdict.OK || path.verdict() == PathVerdict.NOT_PROBED);
    }

    private static String state(PeerStatus peer) {
        PathVerdict verdict = peer.lost().isPresent()
                ? PathVerdict.AGENT_SILENT
                : peer.worstPath().map(PathStatus::verdict).orElse(PathVerdict.NOT_PROBED);
        String words = verdict == PathVerdict.PROTOCOL_4_DROPPED
                ? "no tunnel packets"
                : verdict.label().replace('_', ' ');
        return colour(
                verdict == PathVerdict.OK ? GREEN : peer.paths().stream().anyMatch(PathStatus::down) ? RED : YELLOW,
                words);
    }

    private static String colour(String code, String text) {
        return "\u001b[" + code + "m" + text + "\u001b[0m";
    }
}
