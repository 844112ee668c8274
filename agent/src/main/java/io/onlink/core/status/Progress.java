package io.onlink.core.status;

import io.onlink.base.inet.Ip;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How far a new host has got, for {@code onlink init} and {@code onlink join}.
 *
 * @param text what it waits for, or what it has achieved; may be empty
 * @param peers with {@link Stage#UNTESTED}, tunnel addresses to ping
 */
public record Progress(Stage stage, String text, List<Ip> peers) {
    /** In the order in which a host passes them. */
    public enum Stage {
        /** The agent needs only time. */
        WORKING,
        /** It waits for another host, or for a person. */
        WAITING,
        /** It is ready, but no peer has answered through the tunnel. */
        UNANSWERED,
        /** It is ready, and has no peer. */
        ALONE,
        /** It is ready and has peers, but does not probe them. */
        UNTESTED,
        /** It is ready, and a peer has answered through the tunnel. */
        CONNECTED
    }

    /** One line for another Onlink process: the components, separated by tabs. */
    public String encode() {
        return stage + "\t" + Problem.printable(text)
                + peers.stream().map(peer -> "\t" + peer).collect(Collectors.joining());
    }

    /** Reads a line of {@link #encode}. Empty if it is none. */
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
