package io.onlink.command.client;

import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import java.io.PrintStream;

/** Text from the agent that a command only shows to the user. No decision may depend on its words. */
public record Printout(String text) {
    /** For whom the agent formats a page. */
    public enum Style {
        PLAIN(""),
        TERMINAL(".tty"),
        JSON(".json");

        final String ending;

        Style(String ending) {
            this.ending = ending;
        }

        /** Returns what follows the path of a page in this style. */
        public String ending() {
            return ending;
        }

        /** Returns the style that the user has chosen for a page that has no form for terminals. */
        public static Style of(Invocation call) throws ExitException {
            return call.wantsJson() ? JSON : PLAIN;
        }
    }

    /** Ends the last line, if the agent has not. */
    public void print(PrintStream out) {
        out.print(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
        out.flush();
    }

    /** Prints the text as a command's whole output, and returns the command's exit status. */
    public int show(Invocation call) throws ExitException {
        print(call.out());
        return call.written(0);
    }
}
