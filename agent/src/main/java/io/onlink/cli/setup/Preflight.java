package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.core.status.Problem;
import java.util.List;

/** The checks of {@code onlink init} and {@code onlink join} that ask this host's kernel. They change nothing. */
public interface Preflight {
    /**
     * What {@code onlink doctor} would find.
     *
     * @param starts whether the agent is started next, so that what keeps it from starting is an error too
     * @throws ExitException if the settings cannot work here, or would harm something
     */
    List<Problem> check(Config config, boolean starts) throws ExitException;
}
