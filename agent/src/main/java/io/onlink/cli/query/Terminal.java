package io.onlink.cli.query;

import io.onlink.command.system.Programs;
import io.onlink.control.StatusTable;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The size of the terminal at standard output, in characters. The control sequences are those of ECMA-48 section 8.3. */
record Terminal(int rows, int columns) {
    static final String CLEAR = "\u001b[2J";
    private static final String HOME = "\u001b[H";
    private static final String ERASE_BELOW = "\u001b[J";
    private static final Pattern SIZE = Pattern.compile("([1-9][0-9]{0,4}) ([1-9][0-9]{0,4})");

    /** Asks stty(1). Without an answer, it assumes a usual width and no limit of the height. */
    static Terminal read() {
        Matcher size =
                SIZE.matcher(Programs.run("stty", "-F", "/dev/tty", "size").output());
        return size.matches()
                ? new Terminal(Integer.parseInt(size.group(1)), Integer.parseInt(size.group(2)))
                : new Terminal(Integer.MAX_VALUE, StatusTable.USUAL_COLUMNS);
    }

    /** What replaces the screen's content with this text. Lines that would scroll the screen are left out. */
    String screen(String text) {
        StringBuilder screen = new StringBuilder(HOME + ERASE_BELOW);
        List<String> lines = text.lines().flatMap(line -> wrapped(line).lines()).toList();
        lines.stream().limit(rows - 1L).forEach(line -> screen.append(line).append('\n'));
        return screen + (lines.size() < rows ? "" : "...");
    }

    /** Breaks a long line between words, or within a word that is longer than the screen. Each part ends with a line feed. */
    private String wrapped(String line) {
        if (StatusTable.plain(line).length() <= columns) {
            return line + "\n";
        }
        String character = "(?>(?:\u001b\\[[0-9;]*m)*.)";
        return line.replaceAll(
                "(" + character + "{1," + columns + "})(?: |$)|(" + character + "{" + columns + "})", "$1$2\n");
    }
}
