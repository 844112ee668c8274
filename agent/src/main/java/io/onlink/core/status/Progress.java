package io.onlink.core.status;

import io.onlink.base.inet.Ip;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How far a new host's agent has got in its start. {@code onlink init} and {@code onlink join} show it to the user.
 *
 * @param text what the host waits for, or what it has achieved; may be empty
 * @param peers in the stage {@link Stage#UNTESTED}, the tunnel addresses to ping
 */
public record Progress(Stage stage, String text, List<Ip> peers) {
    /** The stages of a new host's start, in the order in which the host passes them. */
    public enum Stage {
        /** The agent is still starting, and needs nothing from others. */
        WORKING,
        /** The agent cannot finish its start until another host answers, or a person acts. */
        WAITING,
        /** The agent is ready, but no peer has answered through the tunnel. */
        UNANSWERED,
        /** The agent is ready, and has no peer. */
        ALONE,
        /** The agent is ready and has peers, but does not probe them. */
        UNTESTED,
        /** The agent is ready, and a peer has answered through the tunnel. */
        CONNECTED
    }

    /** Returns this progress as one line of tab-separated fields, which the agent sends to a waiting command. */
    public String encode() {
        return stage + "\t" + Problem.printable(text)
                + peers.stream().map(peer -> "\t" + peer).collect(Collectors.joining());
    }

    /** Parses a line that {@link #encode} has written. Empty if the line has no known stage or no text field. */
    public static Optional<Progress> decode(String line) {
        List<String> parts = List.of(line.replace("\n", "").split("\t", -1));
        return Stream.of(Stage.values())
                .filter(stage -> parts.size() >= 2 && stage.name().equals(parts.get(0)))
                .findFirst()
                .map(stage -> new Progress(
                        stage,
                        parts.get(1),
                        parts.stream().skip(2).map(Ip::parse).toList()));
    }
}
