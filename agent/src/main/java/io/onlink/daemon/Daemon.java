package io.onlink.daemon;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.OnlinkCommand;
import io.onlink.daemon.RunControl.End;
import io.onlink.extension.LiveConfig;
import io.onlink.feature.boot.AccessGap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Implements {@code onlink agent}, which consists of one or more runs in one process. {@link Wiring} builds each. */
public final class Daemon {
    private Daemon() {}

    /** Holds what a run leaves to the next run in the same process. */
    static final class Carryover {
        /** This host's detected public address. It is kept here because the disk may be unable to store it. */
        final AtomicReference<@Nullable Ipv4> foundAddress = new AtomicReference<>();

        /** Warns that the access rules were missing at a start. It outlasts restarts, so that users see it. */
        Optional<AccessGap> accessGap = Optional.empty();

        /** True if the user has run {@code onlink renumber}, so the next run must choose a new subnet. */
        boolean renumber;
    }

    /**
     * Runs an agent until it is stopped, and returns the exit status. The agent starts again within this process after
     * {@code onlink renumber}, a new public address, or a kernel module that was loaded late.
     */
    public static int run(Config config, Version version) {
        Carryover carryover = new Carryover();
        LiveConfig settings = new LiveConfig(config);
        while (true) {
            Core core = new Core(settings, version);
            int status = core.run(() -> Wiring.run(core, carryover));
            End end = core.control.reason();
            if (end != End.RESTART && end != End.RENUMBER) {
                return end == End.RELOAD ? OnlinkCommand.RELOAD : status;
            }
            carryover.renumber = end == End.RENUMBER;
        }
    }
}
