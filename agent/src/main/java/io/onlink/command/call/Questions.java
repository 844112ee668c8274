package io.onlink.command.call;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Asks the person at the terminal. Scripts are not asked. */
public interface Questions {
    /** Asks the user, and returns the answer. Without a terminal, it returns an empty string. */
    String ask(String question);

    /** Asks a yes/no question, and returns true for yes. An empty answer means no. */
    default boolean confirm(String question) {
        String answer = ask(question + " [y/N] ").strip();
        while (!answer.matches("(?i)y|yes|n|no|")) {
            answer = ask("Answer y or n: ").strip();
        }
        return answer.matches("(?i)y|yes");
    }

    /** Asks at /dev/tty. With {@code piped}, standard input carries the command's data, and need not be a terminal. */
    static Questions atTerminal(Streams streams, boolean piped) {
        return question -> {
            if (!streams.terminal() || (!piped && !Streams.isTerminal(0))) {
                return "";
            }
            try (BufferedReader terminal = Files.newBufferedReader(Path.of("/dev/tty"))) {
                // Discard unread input, such as the end of a pasted invitation, so that it is not the answer.
                if (piped && Streams.isTerminal(0)) {
                    int unused = streams.in().read(new byte[streams.in().available()]);
                }
                streams.out().print(question);
                streams.out().flush();
                return Objects.toString(terminal.readLine(), "");
            } catch (IOException e) {
                return "";
            }
        };
    }
}
