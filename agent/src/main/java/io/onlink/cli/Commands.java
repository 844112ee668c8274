package io.onlink.cli;

import io.onlink.config.AgentLocation;
import io.onlink.config.Config;
import io.onlink.config.StartupException;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The work that this package hands to others.
 *
 * @param version what {@code --version} prints
 * @param agent runs an agent until it stops; returns the exit status
 * @param cleanup removes what a stopped agent left on this host; returns the exit status
 * @param doctor finds what on this host blocks the mesh; returns the exit status
 * @param check returns the problems of the files that the settings name, one line each
 */
public record Commands(
        Supplier<String> version,
        ToIntFunction<Config> agent,
        ToIntFunction<AgentLocation> cleanup,
        Doctor doctor,
        Function<Config, List<String>> check) {
    /** {@code onlink doctor}. */
    public interface Doctor {
        /**
         * Prints what it finds.
         *
         * @param fix whether to apply safe repairs
         */
        int run(Config config, boolean fix, boolean json, PrintStream out) throws StartupException;
    }
}
