package io.onlink;

import io.onlink.cli.Commands;
import io.onlink.cli.Doctor;
import io.onlink.cli.OnlinkCommand;
import io.onlink.config.AgentLocation;
import io.onlink.config.Config;
import io.onlink.config.StartupException;
import io.onlink.config.Version;
import io.onlink.daemon.Daemon;
import io.onlink.daemon.warmup.CdsWarmup;
import io.onlink.host.preflight.ConfigFileCheck;
import io.onlink.host.restore.Cleanup;
import io.onlink.host.restore.OriginalState;
import io.onlink.host.restore.WorkloadCleanup;
import io.onlink.linux.NamespaceLock;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.log.Logging;
import io.onlink.route.KernelException;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code onlink} command. */
public final class Main {
    private static final String BUG = "this is a bug in Onlink, please report it; this host's routes stay as they are";

    /** How long {@code onlink cleanup} waits for an agent that was just stopped. */
    private static final Duration STOP_TIME = Duration.ofSeconds(5);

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

        Commands commands = new Commands(
                () -> Version.read().toString(),
                config -> agent(config, Version.read()),
                Main::cleanup,
                Doctor::run,
                ConfigFileCheck::problems);
        System.exit(run(new OnlinkCommand(commands), args));
    }

    /** An unexpected exception is logged with its stack trace and ends the command with status 70. */
    private static int run(OnlinkCommand command, String[] args) {
        try {
            return command.run(args, System.getenv());
        } catch (RuntimeException | Error e) {
            log().error(BUG, e);
            return StartupException.FAULT;
        }
    }

    private static int agent(Config config, Version version) {
        exitOnError();
        preferCipherProvider();
        return Daemon.run(config, version);
    }

    /**
     * Ends the process with status 70 when a thread or one of its tasks throws, so that the service manager restarts it.
     * Nothing is closed or announced, so routes stay here and on the peers.
     */
    public static void exitOnError() {
        Thread.setDefaultUncaughtExceptionHandler(Main::exit);
    }

    /** Synchronized, so that a second fault cannot end the process before the first is in the log. */
    private static synchronized void exit(Thread thread, Throwable fault) {
        try {
            log().error("thread {} failed: {}", thread.getName(), BUG, fault);
            Logging.end();
        } finally { // logging may be broken too
            Runtime.getRuntime().halt(StartupException.FAULT);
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

    private static int cleanup(AgentLocation agent) {
        try (LinuxKernel kernel = LinuxKernel.open(agent.tunnel());
                NamespaceLock lock = NamespaceLock.take(STOP_TIME)) {
            log().debug("took {}", lock);
            int status = new Cleanup(kernel, kernel, OriginalState.in(agent.stateDir()), agent.tunnel()).run();
            int workloads = WorkloadCleanup.run(agent);
            return status == 0 ? workloads : status;
        } catch (KernelException e) {
            int status = StartupException.statusOf(e.errno());
            System.err.println("onlink: "
                    + (status == StartupException.NO_PERMISSION
                            ? "permission denied; run this command as root (it needs CAP_NET_ADMIN)"
                            : e.text()));
            return status;
        }
    }
}
