package io.onlink.feature.hostcheck.command;

import io.onlink.base.config.Config;
import io.onlink.base.config.Listen;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Questions;
import java.io.PrintStream;
import java.util.Optional;

/** A program that owns this host's firewall, and keeps its rules over a reboot. */
public interface HostFirewall {
    String name();

    /** Returns a text for the user that says which packets {@link #open} admits. */
    default String describe(Openings needed) {
        return needed.toString();
    }

    /** Returns whether this firewall has any rules of Onlink, even outdated ones. */
    boolean wasOpened();

    /** Returns whether Onlink's rules in this firewall are exactly the rules for {@code needed}. */
    boolean isOpen(Openings needed) throws ExitException;

    /** Replaces Onlink's rules by the rules for {@code needed}, and writes the script that removes them again. */
    void open(Openings needed) throws ExitException;

    /** Returns a shell command that limits an open TCP port to one sender, written as {@code ADDRESS}. */
    String onlyFromOneAddress(int port);

    /** Returns the firewall that runs on this host. {@code underlay} is the link with the node IP, or empty. */
    static Optional<HostFirewall> active(String underlay) {
        return Ufw.active().or(() -> Firewalld.active(underlay));
    }

    /** Returns the warning for the user that the metrics port, which was just opened, is visible to everyone. */
    default String warning(Listen http) {
        return "warning: port " + http.port()
                + " shows the names and addresses of all hosts to everyone who reaches this host."
                + " To admit only the ADDRESS of Prometheus, run: " + onlyFromOneAddress(http.port());
    }

    /**
     * Opens the firewall for these settings, if {@code flag} is true or the user at the terminal agrees.
     *
     * @param underlay the link with the node IP; may be empty
     * @return whether anything has changed
     */
    static boolean offer(Config config, String underlay, boolean flag, Questions questions, PrintStream out)
            throws ExitException {
        HostFirewall firewall = active(underlay).orElse(null);
        Openings needed = Openings.of(config);
        if (firewall == null
                || firewall.isOpen(needed)
                || !(flag
                        || questions.confirm(
                                "Let " + firewall.name() + " accept " + firewall.describe(needed) + "?"))) {
            return false;
        }
        firewall.open(needed);
        out.println(firewall.name() + " accepts " + firewall.describe(needed));
        config.sharedHttp()
                .filter(any -> !config.httpForMembers())
                .ifPresent(http -> out.println(firewall.warning(http)));
        return true;
    }
}
