package io.onlink.lab;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * This class lists the warnings that a correct agent logs on a busy machine. A test that forbids warnings must allow
 * the listed warnings.
 */
final class SlowMachine {
    /** These warnings say that the agent's own disk or threads are slow. */
    private static final List<String> OWN = List.of(
            "a write to the state directory takes more than a second",
            "cannot write to \\S+ within 2 s before stopping",
            "could not announce to every peer within 1 s");

    /**
     * These warnings say that a peer answers late. A broken agent causes the same warnings, so a test that allows them
     * must also check that the peer answers.
     */
    private static final List<String> OF_PEERS = List.of(
            "no answer from 172\\.31\\.7\\.\\d+:5114",
            "h\\d+: its agent is silent",
            "h\\d+: many probes are lost",
            "h\\d+: one way only",
            "h\\d+: (the agents can talk, but )?no tunnel packet arrives");

    private static final Pattern OWN_LINE = line(OWN);
    private static final Pattern PEER_LINE = line(OF_PEERS);

    private SlowMachine() {}

    private static Pattern line(List<String> beginnings) {
        String any = beginnings.stream().collect(Collectors.joining("|", "(", ")"));
        return Pattern.compile("\\d{4}-\\S+ WARN  " + any + ".*\n");
    }

    /** Returns the log without the warnings that the agent itself is slow. */
    static String withoutOwnDelays(String log) {
        return OWN_LINE.matcher(log).replaceAll("");
    }

    /** Returns the log without the warnings that the agent or one of its peers is slow. */
    static String withoutAnyDelays(String log) {
        return PEER_LINE.matcher(withoutOwnDelays(log)).replaceAll("");
    }
}
