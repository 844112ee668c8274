package io.onlink.command.client;

import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import java.io.PrintStream;

/** Text from the agent that a command only shows to the user. No decision may depend on its words. */
public record Printout(String text) {
    /** The format in which the agent renders a page: plain text, text for a terminal, or JSON. */
    public enum Style {
        PLAIN(""),
        TERMINAL(".tty"),
        JSON(".json");

        final String ending;

        Style(String ending) {
            this.ending = ending;
        }

        /** Returns the suffix that selects this style in the URL path of a page, such as ".json". */
        public String ending() {
            return ending;
        }

        /** Returns JSON if the user asked for it, and otherwise PLAIN. Use it for pages without a TERMINAL style. */
        public static Style of(Invocation call) throws ExitException {
            return call.wantsJson() ? JSON : PLAIN;
        }
    }

    /** Prints the text, and adds a final line feed if it is missing. */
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
