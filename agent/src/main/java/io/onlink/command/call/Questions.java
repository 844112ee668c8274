package io.onlink.command.call;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Asks the person at the terminal. Scripts are not asked. */
public interface Questions {
    /** The answer; empty without a terminal. */
    String ask(String question);

    /** The default is no. */
    default boolean confirm(String question) {
        String answer = ask(question + " [y/N] ").strip();
        while (!answer.matches("(?i)y|yes|n|no|")) {
            answer = ask("Answer y or n: ").strip();
        }
        return answer.matches("(?i)y|yes");
    }

    /** {@code piped} means that standard input has another job, so that it need not be a terminal. */
    static Questions atTerminal(Streams streams, boolean piped) {
        return question -> {
            if (!streams.terminal() || (!piped && !Streams.isTerminal(0))) {
                return "";
            }
            try (BufferedReader terminal = Files.newBufferedReader(Path.of("/dev/tty"))) {
                // Such as the end of a pasted invitation.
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
