package io.onlink.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Hands log lines to a thread that writes them, so that a blocked journal cannot block the agent. If the output accepts no
 * line for a second, further ones are dropped and counted.
 */
final class LineQueue extends AppenderBase<ILoggingEvent> {
    /** The largest number of lines that wait. */
    private static final int SIZE = 1024;

    private static final int MAX_WAIT_MILLIS = 1000;

    private final BlockingQueue<ILoggingEvent> lines = new ArrayBlockingQueue<>(SIZE);
    private final Thread writer = new Thread(this::write, "onlink-log");
    private final Appender<ILoggingEvent> output;
    private final LongFunction<ILoggingEvent> report;
    private long dropped;

    /** Takes the output, and what makes the line about a number of dropped ones. */
    LineQueue(Appender<ILoggingEvent> output, LongFunction<ILoggingEvent> report) {
        this.output = output;
        this.report = report;
    }

    @Override
    public void start() {
        writer.setDaemon(true);
        writer.start();
        super.start();
    }

    @Override
    protected synchronized void append(ILoggingEvent line) {
        if (lines.size() <= SIZE / 2) {
            reportDropped();
        }
        line.prepareForDeferredProcessing();
        if (dropped > 0 || !add(line)) {
            dropped++;
        }
    }

    private boolean add(ILoggingEvent line) {
        try {
            return lines.offer(line) || lines.offer(line, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized void reportDropped() {
        if (dropped > 0 && lines.remainingCapacity() > 0) {
            lines.add(report.apply(dropped));
            dropped = 0;
        }
    }

    private void write() {
        try {
            while (true) {
                output.doAppend(lines.take());
            }
        } catch (InterruptedException stopped) {
            lines.forEach(output::doAppend);
        }
    }

    /** Writes the waiting lines, for at most a second. */
    @Override
    public void stop() {
        super.stop();
        reportDropped();
        writer.interrupt();
        boolean interrupted = Thread.interrupted();
        try {
            writer.join(MAX_WAIT_MILLIS);
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
