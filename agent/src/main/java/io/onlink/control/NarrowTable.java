package io.onlink.control;

import io.onlink.core.mesh.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Fits a table of hosts into a terminal. The first column has their names, and the first row has the headings. */
final class NarrowTable {
    /** A name keeps at least so many characters. */
    private static final int SHORTEST_NAME = 12;

    private static final int GAP = 2;

    private final List<List<String>> rows = new ArrayList<>();
    private final int columns;

    private NarrowTable(List<List<String>> wide, int columns) {
        wide.forEach(row -> rows.add(new ArrayList<>(row)));
        this.columns = columns;
    }

    /**
     * As far as necessary, it shows only first labels, then leaves out columns, and then the middle of long names.
     *
     * @param names of all hosts, because only a unique first label finds its host
     * @param optional the headings of the columns that can go, the least important one first
     */
    static List<List<String>> fit(List<List<String>> rows, int columns, List<NodeName> names, List<String> optional) {
        NarrowTable table = new NarrowTable(rows, columns);
        if (table.excess() > 0) {
            table.rename(name -> {
                String label = new NodeName(name).firstLabel();
                return !label.isEmpty() && NodeName.called(label, names).equals(List.of(new NodeName(name)))
                        ? label
                        : name;
            });
        }
        for (String heading : optional) {
            int column = table.rows.get(0).indexOf(heading);
            if (table.excess() > 0) {
                table.rows.forEach(row -> row.remove(column));
            }
        }
        int room = Math.max(SHORTEST_NAME, table.width(0) - table.excess());
        table.rename(name -> name.length() <= room
                ? name
                : name.substring(0, (room - 1) / 2) + "~" + name.substring(name.length() - room / 2));
        return table.rows;
    }

    private void rename(UnaryOperator<String> change) {
        rows.stream().skip(1).forEach(row -> row.set(0, change.apply(row.get(0))));
    }

    private int excess() {
        return IntStream.range(0, rows.get(0).size())
                        .map(column -> width(column) + GAP)
                        .sum()
                - GAP
                - columns;
    }

    private int width(int column) {
        return rows.stream()
                .mapToInt(row -> StatusTable.plain(row.get(column)).length())
                .max()
                .orElse(0);
    }
}
