package io.onlink.base.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LoggingTest {
    private static final Logger LOG = LoggerFactory.getLogger(LoggingTest.class);

    private final PrintStream originalError = System.err;
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final CountDownLatch writing = new CountDownLatch(1);
    private final CountDownLatch reader = new CountDownLatch(1);

    /** Replaces standard error with a stream that blocks until the latch {@code reader} is released. */
    @BeforeEach
    void replaceStandardError() {
        System.setErr(new PrintStream(
                new OutputStream() {
                    @Override
                    public void write(int octet) {
                        write(new byte[] {(byte) octet}, 0, 1);
                    }

                    @Override
                    public void write(byte[] octets, int offset, int length) {
                        writing.countDown();
                        try {
                            reader.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                        synchronized (written) {
                            written.write(octets, offset, length);
                        }
                    }
                },
                true,
                StandardCharsets.UTF_8));
    }

    @AfterEach
    void restoreStandardError() {
        reader.countDown();
        Logging.end();
        System.setErr(originalError);
    }

    private String written() {
        synchronized (written) {
            return written.toString(StandardCharsets.UTF_8);
        }
    }

    /**
     * Waits until the captured standard error ends with {@code end}, and returns all of it. The wait is needed because
     * {@link Logging#end} waits only a second for the thread that writes the log.
     */
    private String writtenUpTo(String end) {
        await().until(() -> written().endsWith(end));
        return written();
    }

    @Test
    void blockedOutputDoesNotBlockTheAgent() throws InterruptedException {
        Logging.begin("INFO", false);
        LOG.info("line 0.");
        writing.await();
        for (int i = 1; i <= 3000; i++) {
            LOG.info("line {}.", i);
        }
        assertThat(written()).isEmpty();
        reader.countDown();
        Logging.end();
        List<String> lines = writtenUpTo("standard error was blocked\n").lines().toList();
        assertThat(lines).hasSizeGreaterThan(1000);
        assertThat(lines.get(lines.size() - 1))
                .endsWith("WARN  " + (3002 - lines.size())
                        + " log lines were dropped because standard error was blocked");
    }

    @Test
    void fastLinesAreNotDropped() {
        reader.countDown();
        Logging.begin("INFO", false);
        for (int i = 1; i <= 50_000; i++) {
            LOG.info("line {}.", i);
        }
        Logging.end();
        assertThat(writtenUpTo("line 50000.\n").lines()).hasSize(50_000);
    }

    @Test
    void jsonLineHasTheFormattedMessage() {
        reader.countDown();
        Logging.begin("INFO", true);
        LOG.atWarn().addKeyValue("peer", "b").log("{} is \"away\"", "b");
        Logging.end();
        assertThat(writtenUpTo("}\n"))
                .matches("\\{\"timestamp\":[0-9]{13},\"nanoseconds\":[0-9]+,\"level\":\"WARN\",\"threadName\":\"main\","
                        + "\"loggerName\":\"io.onlink.base.log.LoggingTest\",\"kvpList\": \\[\\{\"peer\":\"b\"}\\],"
                        + "\"throwable\":null,\"message\":\"b is \\\\\"away\\\\\"\"}\n");
    }
}
