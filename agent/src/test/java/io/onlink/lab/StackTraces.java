package io.onlink.lab;

import java.util.List;
import java.util.regex.Pattern;

/** Finds stack traces in the output of an agent. */
final class StackTraces {
    private static final Pattern ENTRY = Pattern.compile("(?m)^(?=\\d{4}-\\d\\d-\\d\\dT|Exception in thread )");
    private static final Pattern TRACE = Pattern.compile("(?m)^\\s+at \\S+\\(|^Exception in thread ");

    /** At this level the agent adds the trace to errors that it has handled, such as a name that does not resolve. */
    private static final Pattern DEBUG = Pattern.compile("\\S+ DEBUG ");

    private StackTraces() {}

    /** The log entries that have a stack trace and contain none of the expected texts. */
    static List<String> unexpected(String log, List<String> expected) {
        return ENTRY.splitAsStream(log)
                .filter(entry -> TRACE.matcher(entry).find())
                .filter(entry -> !DEBUG.matcher(entry).lookingAt())
                .filter(entry -> expected.stream().noneMatch(entry::contains))
                .toList();
    }
}
