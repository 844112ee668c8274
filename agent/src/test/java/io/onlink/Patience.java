package io.onlink;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.Extension;

/**
 * This class holds the timeout for tests that wait for something but do not check how long it takes. The timeout is
 * long, because the machine may be busy. JUnit loads this class, which then makes it Awaitility's default timeout.
 */
public final class Patience implements Extension {
    public static final int SECONDS = 60;
    public static final int MILLIS = SECONDS * 1000;
    public static final Duration LIMIT = Duration.ofSeconds(SECONDS);

    private static final int FIRST_POLL_MILLIS = 100;
    private static final int SLOWEST_POLL_MILLIS = 1000;

    static {
        Awaitility.setDefaultTimeout(LIMIT);
        // A poll often starts a process and renders a page. So the longer a wait lasts, the less often it polls.
        Awaitility.setDefaultPollDelay(Duration.ofMillis(FIRST_POLL_MILLIS));
        Awaitility.setDefaultPollInterval(
                (polls, last) -> Duration.ofMillis(Math.min((long) polls * FIRST_POLL_MILLIS, SLOWEST_POLL_MILLIS)));
    }
}
