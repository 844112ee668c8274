package io.onlink;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.log.Logging;
import io.onlink.cli.OnlinkCommand;
import io.onlink.daemon.Daemon;
import io.onlink.daemon.warmup.CdsWarmup;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code onlink} command. */
public final class Main {
    private static final String BUG = "this is a bug in Onlink, please report it; this host's routes stay as they are";

    private static final String NO_THREAD = "cannot start a thread, because a limit on tasks or memory is reached;"
            + " raise TasksMax of the service, the PID limit of the container, or 'ulimit -u'";

    private Main() {}

    /** Not a field: commands such as {@code status} log nothing, and start faster without the logging library. */
    private static Logger log() {
        return LoggerFactory.getLogger(Main.class);
    }

    public static void main(String[] args) {
        if (args.length == 1 && args[0].equals(CdsWarmup.COMMAND)) {
            preferCipherProvider();
            System.exit(new CdsWarmup(Version.read()).run());
        }

        System.exit(run(new OnlinkCommand(Main::agent), args));
    }

    private static int run(OnlinkCommand command, String[] args) {
        try {
            return command.run(args, System.getenv());
        } catch (RuntimeException | Error e) {
            return report("", e);
        }
    }

    /** Logs a fault that nothing has handled, and returns the exit status. A limit of the host is no bug. */
    private static int report(String place, Throwable fault) {
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError
                    && String.valueOf(cause.getMessage()).contains("native thread")) {
                log().error(NO_THREAD);
                return ExitException.UNAVAILABLE;
            }
        }
        log().error("{}{}", place, BUG, fault);
        return ExitException.FAULT;
    }

    private static int agent(Config config) {
        exitOnError();
        preferCipherProvider();
        return Daemon.run(config, Version.read());
    }

    /**
     * Ends the process when a thread or one of its tasks throws, so that the service manager restarts it.
     * Nothing is closed or announced, so routes stay here and on the peers.
     */
    public static void exitOnError() {
        Thread.setDefaultUncaughtExceptionHandler(Main::exit);
    }

    /** Synchronized, so that a second fault cannot end the process before the first is in the log. */
    private static synchronized void exit(Thread thread, Throwable fault) {
        int status = ExitException.FAULT;
        try {
            status = report("thread " + thread.getName() + " failed: ", fault);
            Logging.end();
        } finally { // logging may be broken too
            Runtime.getRuntime().halt(status);
        }
    }

    /**
     * Moves the JDK's provider of HMAC and ChaCha20 ahead of those for RSA, elliptic curves and TLS, which Java would load in
     * vain. An order that an administrator has changed stays.
     */
    private static void preferCipherProvider() {
        List<String> order = new ArrayList<>(List.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE"));
        for (int i = 0; i < order.size(); i++) {
            if (!order.get(i).equals(Security.getProperty("security.provider." + (i + 1)))) {
                return;
            }
        }
        order.add(1, order.remove(order.size() - 1));
        for (int i = 0; i < order.size(); i++) {
            Security.setProperty("security.provider." + (i + 1), order.get(i));
        }
    }
}
