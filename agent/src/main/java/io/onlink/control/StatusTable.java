package io.onlink.control;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.NodeStatus.Line;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.PeerStatus;
import io.onlink.extension.PageText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The output of {@code onlink status} on a terminal, with the colour codes of ECMA-48 section 8.3.117. */
public final class StatusTable {
    /** With more peers than this, the table has only the first of those that are not ok. */
    private static final int MAX_ROWS = 20;

    /** The width of a terminal that is not known. */
    public static final int USUAL_COLUMNS = 100;

    private static final String BOLD = "1";
    private static final String RED = "1;31";
    private static final String GREEN = "32";
    private static final String YELLOW = "33";

    /** Verdict and problems say the same. */
    private static final Set<String> HIDDEN = Set.of("tunnel", "view", "subnet", "isolated");

    private StatusTable() {}

    static String text(NodeStatus status, int columns) {
        List<PeerStatus> shown = status.peers().stream()
                .filter(peer -> status.peers().size() <= MAX_ROWS || !isWell(peer))
                .limit(MAX_ROWS)
                .toList();
        Stream<Line> facts = status.facts().stream()
                .filter(line -> !HIDDEN.contains(line.label()))
                .map(line -> line.label().equals("filter") ? new Line("guard", line.text()) : line);
        return head(status)
                + peers(
                        status,
                        shown,
                        NarrowTable.fit(rows(shown), columns, status.names(), List.of("SUBNETS", "ADDRESS")))
                + "\n" + PageText.aligned(facts);
    }

    /** One screen of {@code onlink status --watch}. In a large mesh, it has the peers that are not ok, and then the busiest. */
    static String watch(NodeStatus status, int columns, Map<Ipv4, TrafficRates.Rate> rates) {
        // The guard counts the packets of all direct routes together.
        Function<PeerStatus, Optional<TrafficRates.Rate>> rate =
                one -> Optional.ofNullable(rates.get(one.peer().nodeIp()))
                        .filter(any -> !one.carrier().contains("direct"));
        List<PeerStatus> shown = status.peers().size() <= MAX_ROWS
                ? status.peers()
                : status.peers().stream()
                        .sorted(Comparator.comparing(StatusTable::isWell)
                                .thenComparingDouble(one -> rate.apply(one)
                                        .map(both -> -both.sent() - both.received())
                                        .orElse(0.0)))
                        .limit(MAX_ROWS)
                        .toList();
        List<List<String>> rows = rows(shown);
        int beforeState = rows.get(0).size() - 1;
        rows.get(0).addAll(beforeState, List.of("      SENT", "  RECEIVED"));
        for (int row = 1; row < rows.size(); row++) {
            rows.get(row)
                    .addAll(
                            beforeState,
                            rate.apply(shown.get(row - 1))
                                    .map(both ->
                                            List.of(TrafficRates.text(both.sent()), TrafficRates.text(both.received())))
                                    .orElse(List.of("         -", "         -")));
        }
        List<String> optional = List.of("SUBNETS", "ADDRESS", "PING");
        return head(status) + peers(status, shown, NarrowTable.fit(rows, columns, status.names(), optional));
    }

    /** The verdict and its causes. */
    private static String head(NodeStatus status) {
        StringBuilder text = new StringBuilder();
        text.append(colour(status.errors() == 0 ? GREEN : RED, StatusPage.verdict(status)));
        text.append(": ").append(StatusPage.summary(status)).append('\n');
        for (Line line : StatusPage.causes(status)) {
            String colour = line.label().equals("problem") ? RED : line.label().equals("note") ? YELLOW : BOLD;
            text.append(colour(colour, PageText.pad(line.label(), 10)))
                    .append(line.text())
                    .append('\n');
        }
        return text.toString();
    }

    /** For another host, which lets no escape sequence pass. */
    static String withoutColour(NodeStatus status) {
        return plain(text(status, USUAL_COLUMNS));
    }

    /** The text without its colours. */
    public static String plain(String coloured) {
        return coloured.replaceAll("\u001b\\[[0-9;]*m", "");
    }

    /** With the headings. The caller may add columns. */
    private static List<List<String>> rows(List<PeerStatus> shown) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(new ArrayList<>(List.of("PEER", "ADDRESS", "SUBNETS", "PING", "CARRIER", "ROUND TRIP", "STATE")));
        shown.forEach(one -> rows.add(new ArrayList<>(List.of(
                one.peer().name().text(),
                one.peer().hostAddress().toString(),
                Prefix.joined(one.peer().subnets()),
                one.address().toString(),
                one.carrier(),
                StatusPage.roundTrip(one),
                state(one)))));
        return rows;
    }

    /** The table, and the numbers of the peers that it leaves out. */
    private static String peers(NodeStatus status, List<PeerStatus> shown, List<List<String>> rows) {
        List<PeerStatus> peers = status.peers();
        StringBuilder text = new StringBuilder(peers.isEmpty() ? "" : "\n");
        if (!shown.isEmpty()) {
            String[] headAndRows = PageText.table(rows).split("\n", 2);
            text.append(colour(BOLD, headAndRows[0])).append('\n').append(headAndRows[1]);
        }
        if (shown.size() < peers.size()) {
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
        return text.toString();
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
        return PageText.table(rows);
    }

    private static boolean isWell(PeerStatus peer) {
        return peer.silence().isEmpty()
                && peer.paths().stream()
                        .allMatch(path -> path.verdict() == PathVerdict.OK || path.verdict() == PathVerdict.NOT_PROBED);
    }

    private static String state(PeerStatus peer) {
        PathVerdict verdict = peer.silence().isPresent()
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
