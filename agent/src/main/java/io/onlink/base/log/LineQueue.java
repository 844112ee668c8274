package io.onlink.base.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Hands log lines to a thread that writes them, so that a blocked journal cannot block the agent. If the output accepts no
 * line for a second, further ones are dropped and counted.
 *
 * <p>Logback's {@code AsyncAppender} would add about 2 % to each start.
 */
final class LineQueue extends AppenderBase<ILoggingEvent> {
    /** The largest number of lines that wait. */
    private static final int SIZE = 1024;

    private static final int MAX_WAIT_MILLIS = 1000;

    private final BlockingQueue<ILoggingEvent> lines = new LinkedBlockingQueue<>();

    /** Limits ordinary lines. The last report of dropped ones and {@link #end} always fit. */
    private final Semaphore room = new Semaphore(SIZE);

    private final ILoggingEvent end = new LoggingEvent();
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
        if (dropped > 0 && lines.size() <= SIZE / 2 && add(report.apply(dropped))) {
            dropped = 0;
        }
        line.prepareForDeferredProcessing();
        if (dropped > 0 || !add(line)) {
            dropped++;
        }
    }

    private boolean add(ILoggingEvent line) {
        try {
            return (room.tryAcquire() || room.tryAcquire(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)) && lines.add(line);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized void addEnd() {
        if (dropped > 0) {
            lines.add(report.apply(dropped));
        }
        lines.add(end);
    }

    private void write() {
        try {
            for (ILoggingEvent line = lines.take(); !line.equals(end); line = lines.take()) {
                room.release();
                output.doAppend(line);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Writes the waiting lines, for at most a second. */
    @Override
    public void stop() {
        super.stop();
        addEnd();
        if (Thread.currentThread().equals(writer)) {
            // The writer itself has failed, and the last line says why.
            write();
            return;
        }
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
