package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.feature.hostcheck.Coexistence;
import io.onlink.host.preflight.DefaultOverlay;
import io.onlink.linux.NamespaceLock;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.Optional;

/** Has the steps of an agent's start that touch the host. {@code CdsWarmup} overrides them to change nothing. */
public interface Platform {
    Platform HOST = new Platform() {};

    /** Keeps other agents out of this network namespace. */
    default AutoCloseable lock() throws ExitException, KernelException {
        return NamespaceLock.take();
    }

    /** Aborts the first start on this host if it would cut off another program's IPIP peers, or a network in use. */
    default void checkFirstStart(Config config, Kernel kernel, LinuxKernel linux)
            throws ExitException, KernelException {
        Dump dump = kernel.dump();
        Optional<String> harm = Coexistence.firstStart(config, dump, linux);
        if (harm.isEmpty() && Coexistence.isFirstStart(config, dump)) {
            harm = DefaultOverlay.objection(config, linux);
        }
        if (harm.isPresent()) {
            throw ExitException.config(harm.get());
        }
    }

    /** Returns the {@link Kernel} through which the agent makes all changes. */
    default Kernel kernel(LinuxKernel linux, OriginalState original) {
        return new RecordingKernel(linux, linux, original);
    }
}
