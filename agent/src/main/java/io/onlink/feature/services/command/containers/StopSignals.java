package io.onlink.feature.services.command.containers;

import io.onlink.base.http.Tree;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Remembers the signals that Docker has sent to each running container. Docker's state does not show that a container
 * is stopping, so only the event {@code kill} tells of its stop signal. Any thread may use this class.
 */
final class StopSignals {
    /** The names of the signals, in the order of their numbers from 1, as signal(7) has them for x86 and ARM. */
    private static final List<String> NAMES =
            List.of(("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM"
                            + " TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS")
                    .split(" "));

    /** Docker counts the real-time signals from this number, as glibc does. */
    private static final int RTMIN = 34;

    private static final int RTMAX = 64;

    private final Map<String, Set<String>> byContainer = new HashMap<>();

    /** Records the signal of a Docker {@code kill} event. Forgets a container's signals when it starts or dies. */
    synchronized void follow(Tree event) {
        String id = event.text("Actor", "ID");
        if (event.text("Action").equals("kill")) {
            byContainer.computeIfAbsent(id, absent -> new HashSet<>()).add(event.text("Actor", "Attributes", "signal"));
        } else if (event.text("Action").matches("start|die")) {
            byContainer.remove(id);
        }
    }

    /** Forgets all signals. Call it if events may be lost, because a container may have started again meanwhile. */
    synchronized void clear() {
        byContainer.clear();
    }

    /** Returns whether the container of this output of {@code inspect} has got its own stop signal, or SIGKILL. */
    synchronized boolean hasStopSignal(Tree container) {
        Set<String> sent = byContainer.getOrDefault(container.text("Id"), Set.of());
        return sent.contains(number("KILL")) || sent.contains(number(container.text("Config", "StopSignal")));
    }

    private static String number(String signal) {
        String name =
                signal.isEmpty() ? "TERM" : signal.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
        if (name.matches("RTMIN(\\+[0-9]{1,2})?")) {
            return Integer.toString(RTMIN + Integer.parseInt("0" + name.replaceAll("[^0-9]", "")));
        }
        if (name.matches("RTMAX(-[0-9]{1,2})?")) {
            return Integer.toString(RTMAX - Integer.parseInt("0" + name.replaceAll("[^0-9]", "")));
        }
        return NAMES.contains(name) ? Integer.toString(NAMES.indexOf(name) + 1) : name;
    }
}
