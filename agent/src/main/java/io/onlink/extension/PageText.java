package io.onlink.extension;

import io.onlink.base.error.Suggestions;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ip;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.NodeStatus.Line;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Has the text layouts and error responses that the HTTP pages of the core and of the features share. */
public final class PageText {
    private PageText() {}

    public static String aligned(Stream<Line> lines) {
        return lines.map(line -> pad(line.label(), 9) + " " + line.text() + "\n")
                .collect(Collectors.joining());
    }

    /** Formats the rows as aligned columns, with at least two spaces between the columns. */
    public static String table(List<List<String>> rows) {
        int[] widths = IntStream.range(0, rows.get(0).size() - 1)
                .map(column -> 2
                        + rows.stream()
                                .mapToInt(row -> row.get(column).length())
                                .max()
                                .orElse(0))
                .toArray();
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            IntStream.range(0, widths.length).forEach(column -> text.append(pad(row.get(column), widths[column])));
            text.append(row.get(widths.length)).append('\n');
        }
        return text.toString();
    }

    public static String pad(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    public static String ambiguous(String word, List<NodeName> names) {
        return Ip.isMeant(word)
                ? "several hosts have that address; give one of the names " + Problem.some(names)
                : "several names begin that way; give one of " + Problem.some(names);
    }

    /** Returns the error response for a {@code word} that names no peer, several hosts, or this host itself. */
    public static Response noPeer(NodeStatus status, String word) {
        List<NodeName> called = status.called(word);
        if (called.size() > 1) {
            return Response.text(400, ambiguous(word, called));
        } else if (status.isSelf(word)) {
            return Response.text(400, word + " is this host; give the name of a peer");
        }
        String similar = Suggestions.suggest(
                word,
                status.peers().stream().map(one -> one.peer().name().text()).toList());
        return Response.text(
                400,
                "this host has no peer '" + Report.clipped(word, Report.MAX_WORD) + "'"
                        + (similar.isEmpty()
                                ? "; 'onlink members' lists all hosts, and 'onlink services' all services"
                                : similar));
    }

    /** Formats the facts as aligned lines of name and value. A list gets one line for each element. */
    public static String facts(Map<String, Object> facts) {
        return aligned(facts.entrySet().stream()
                .flatMap(fact -> (fact.getValue() instanceof List<?> list ? list : List.of(fact.getValue()))
                        .stream().map(value -> new NodeStatus.Line(fact.getKey(), value.toString()))));
    }
}
