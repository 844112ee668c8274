package io.onlink.base.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback: log lines on standard error, as text or JSON. {@link LogProvider} calls it. Without the launcher's
 * options, in tests, Logback finds it as a service.
 */
public final class Logging extends ContextAwareBase implements Configurator {

    private static final LongAdder WARNINGS = new LongAdder();
    private static final LongAdder ERRORS = new LongAdder();

    /** The current format. */
    private static volatile boolean jsonFormat;

    /** Until {@link #begin}, only warnings and errors are logged. */
    @Override
    public ExecutionStatus configure(LoggerContext context) {
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        install(context, console(context, text(context)));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /**
     * Sets level and format, and queues lines from now on; see {@link LineQueue}.
     *
     * @param level the least severe level of Onlink's own lines; libraries log warnings and errors
     * @param json whether to write JSON instead of text
     */
    public static void begin(String level, boolean json) {
        LoggerContext context = context();
        context.getLogger("io.onlink").setLevel(Level.toLevel(level, Level.INFO));
        jsonFormat = json;
        LineQueue queue = new LineQueue(console(context, json ? json(context) : text(context)), Logging::dropped);
        queue.setContext(context);

        queue.start();
        install(context, queue);
    }

    /** Writes the queued lines, for at most a second. Later lines are written directly. */
    public static void end() {
        LoggerContext context = context();
        install(context, console(context, jsonFormat ? json(context) : text(context)));
    }

    private static ILoggingEvent dropped(long lines) {
        WARNINGS.increment();
        return new LoggingEvent(
                Logging.class.getName(),
                context().getLogger(Logging.class),
                Level.WARN,
                "{} log lines were dropped because standard error was blocked",
                null,
                new Object[] {lines});
    }

    private static LoggerContext context() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }

    private static Encoder<ILoggingEvent> json(LoggerContext context) {
        JsonEncoder encoder = new JsonLines();
        encoder.setContext(context);
        encoder.setWithContext(false);
        encoder.setWithSequenceNumber(false);
        encoder.setWithMDC(false);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.start();
        return encoder;
    }

    private static Encoder<ILoggingEvent> text(LoggerContext context) {
        TextLines lines = new TextLines();
        lines.setContext(context);
        lines.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(lines);
        encoder.start();
        return encoder;
    }

    private static Appender<ILoggingEvent> console(LoggerContext context, Encoder<ILoggingEvent> encoder) {
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setTarget("System.err");
        console.setEncoder(encoder);
        console.start();
        return console;
    }

    private static void install(LoggerContext context, Appender<ILoggingEvent> appender) {
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(appender);
        LineCounter counter = new LineCounter();
        counter.setContext(context);
        counter.start();
        root.addAppender(counter);
    }

    /** The number of warnings and errors logged since the start, by level. */
    public static Map<String, Long> events() {
        return Map.of("warn", WARNINGS.sum(), "error", ERRORS.sum());
    }

    private static String marked(ILoggingEvent event, String lines) {
        int priority = switch (event.getLevel().toInt()) {
            case Level.ERROR_INT -> Journal.ERROR;
            case Level.WARN_INT -> Journal.WARNING;
            case Level.INFO_INT -> Journal.INFO;
            default -> Journal.DEBUG;
        };
        return Journal.marked(priority, lines);
    }

    /** Time, level, message and stack trace. Not a pattern layout, which would add 10 ms to each start. */
    private static final class TextLines extends LayoutBase<ILoggingEvent> {
        /** Not {@code ZoneId} and {@code DateTimeFormatter}: they would open every jar and load the zone rules twice. */
        private final TimeZone zone = TimeZone.getDefault();

        /** Such as 2026-01-31T09:05:00.000, in local time. */
        private String time(long millis) {
            long local = millis + zone.getOffset(millis);
            // With one nanosecond more, the text has all digits.
            int nanos = Math.floorMod(local, 1000) * 1_000_000 + 1;
            String text = LocalDateTime.ofEpochSecond(Math.floorDiv(local, 1000), nanos, ZoneOffset.UTC)
                    .toString();
            return text.substring(0, text.length() - 6);
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            StringBuilder line = new StringBuilder(128).append(Journal.CONNECTED ? "" : time(event.getTimeStamp()));
            String level = event.getLevel().toString();
            line.append(' ').append(level).append(level.length() < 5 ? "  " : " ");
            line.append(event.getFormattedMessage()).append('\n');
            IThrowableProxy thrown = event.getThrowableProxy();
            return marked(
                    event,
                    line.append(thrown == null ? "" : ThrowableProxyUtil.asString(thrown))
                            .toString());
        }
    }

    /** One object per line. Its {@code message} is the formatted text; the library would write the template. */
    private static final class JsonLines extends JsonEncoder {
        @Override
        public byte[] encode(ILoggingEvent event) {
            return marked(event, new String(super.encode(event), StandardCharsets.UTF_8))
                    .getBytes(StandardCharsets.UTF_8);
        }

        @Override
        protected void appendCustomFields(StringBuilder line, ILoggingEvent event) {
            line.append(',');
            appenderMember(line, "message", event.getFormattedMessage());
        }
    }

    private static final class LineCounter extends UnsynchronizedAppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.WARN) {
                WARNINGS.increment();
            } else if (event.getLevel() == Level.ERROR) {
                ERRORS.increment();
            }
        }
    }
}
