package io.onlink.feature.names;

import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * This class tests dnsmasq with a real lookup after each scrape, so that it finds a dnsmasq that runs but does not
 * answer. An agent that nobody monitors makes no lookup. Any thread may call it.
 */
final class LookupCheck {
    /** One lookup may fail while dnsmasq restarts. */
    private static final int FAILURES_OF_AN_ERROR = 3;

    private boolean wanted;
    private long answered;
    private long failed;
    private int failedInARow;

    /** Exports the counts, and asks for the next lookup. */
    synchronized void measure(Readings to) {
        wanted = true;
        to.set(Metric.DNS_LOOKUPS, (double) answered, "ok");
        to.set(Metric.DNS_LOOKUPS, (double) failed, "error");
    }

    /** Makes a lookup if a scrape has asked for one, or if the last one has failed. {@code lookup} may block. */
    void run(BooleanSupplier lookup) {
        if (isDue()) {
            count(lookup.getAsBoolean());
        }
    }

    private synchronized boolean isDue() {
        return wanted || failedInARow > 0;
    }

    private synchronized void count(boolean success) {
        wanted = false;
        answered += success ? 1 : 0;
        failed += success ? 0 : 1;
        failedInARow = success ? 0 : failedInARow + 1;
    }

    synchronized Optional<Problem> problem() {
        if (failedInARow < FAILURES_OF_AN_ERROR) {
            return Optional.empty();
        }
        return Optional.of(Code.DNS
                .error("dnsmasq does not answer")
                .run("see 'journalctl -u onlink-dns', and try", "systemctl restart onlink-dns"));
    }
}
