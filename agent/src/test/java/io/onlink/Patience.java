package io.onlink;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.Extension;

/**
 * This class holds the time limit for each wait whose duration a test does not check. The limit is long, because the
 * machine may be busy. JUnit loads this class, which makes the limit the default of {@code await()}.
 */
public final class Patience implements Extension {
    public static final int SECONDS = 60;
    public static final int MILLIS = SECONDS * 1000;
    public static final Duration LIMIT = Duration.ofSeconds(SECONDS);

    static {
        Awaitility.setDefaultTimeout(LIMIT);
    }
}
