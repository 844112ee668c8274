package io.onlink.base.thread;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the faults that occur while one packet or request is handled. They do not end the agent, or a sender
 * could stop every agent that it reaches. Any thread.
 */
public final class InputFaults {
    /** Datagrams and streams on the gossip port. */
    public static final InputFaults GOSSIP = new InputFaults("gossip");

    /** Probes, their replies and ICMP errors about them. */
    public static final InputFaults PROBE = new InputFaults("probe");

    /** Messages of the key exchange. */
    public static final InputFaults IPSEC = new InputFaults("ipsec");

    /** Requests on the HTTP port and the control socket. */
    public static final InputFaults HTTP = new InputFaults("http");

    private static final long LOG_PAUSE = TimeUnit.MINUTES.toNanos(1);

    private final String input;
    private long count;
    private long loggedAt;

    InputFaults(String input) {
        this.input = input;
    }

    /** The number of faults since the process started, by kind of input. */
    public static Map<String, Long> counts() {
        Map<String, Long> counts = new HashMap<>();
        for (InputFaults faults : List.of(GOSSIP, PROBE, IPSEC, HTTP)) {
            counts.put(faults.input, faults.count());
        }
        return counts;
    }

    /** The number of faults since the process started. */
    public synchronized long count() {
        return count;
    }

    /**
     * Records that the caller has dropped some input. Logs at most one fault in a minute.
     *
     * @param what for the log, such as "a datagram from 192.0.2.1"
     */
    public void dropped(String what, Throwable fault) {
        dropped(what, fault, System.nanoTime());
    }

    synchronized void dropped(String what, Throwable fault, long now) {
        if (++count == 1 || now - loggedAt >= LOG_PAUSE) {
            loggedAt = now;
            LoggerFactory.getLogger(InputFaults.class)
                    .error(
                            "{}: dropped {} ({} so far): this is a bug in Onlink, please report it",
                            input,
                            what,
                            count,
                            fault);
        }
    }
}
