package io.onlink.command.client;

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
    }

    /** Ends the last line, if the agent has not. */
    public void print(PrintStream out) {
        out.print(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
        out.flush();
    }
}
