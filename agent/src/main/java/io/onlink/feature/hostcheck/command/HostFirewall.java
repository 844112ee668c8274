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

    /** What {@link #open} admits, for people. */
    default String describe(Openings needed) {
        return needed.toString();
    }

    /** Whether it has any rules of ours. */
    boolean wasOpened();

    /** Whether it has exactly these rules of ours. */
    boolean isOpen(Openings needed) throws ExitException;

    /** Replaces our rules by these, and notes how to take them back. */
    void open(Openings needed) throws ExitException;

    /** The command that closes an opened TCP port to all but one address. It has the word {@code ADDRESS} in its place. */
    String onlyFromOneAddress(int port);

    /** The one that runs on this host. {@code underlay} is the link with the node IP, and may be empty. */
    static Optional<HostFirewall> active(String underlay) {
        return Ufw.active().or(() -> Firewalld.active(underlay));
    }

    /** For a port with metrics that was just opened. */
    default String warning(Listen http) {
        return "warning: port " + http.port()
                + " shows the names and addresses of all hosts to everyone who reaches this host."
                + " To admit only the ADDRESS of Prometheus, run: " + onlyFromOneAddress(http.port());
    }

    /**
     * Opens the firewall for these settings, if the flag or the person at the terminal says so.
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
        config.sharedHttp().ifPresent(http -> out.println(firewall.warning(http)));
        return true;
    }
}
