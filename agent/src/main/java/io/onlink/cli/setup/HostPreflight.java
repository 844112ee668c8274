package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.cli.query.DoctorChecks;
import io.onlink.command.client.AgentClient;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.feature.hostcheck.Coexistence;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The {@link Preflight} of this host. */
public final class HostPreflight implements Preflight {
    /** With these, an agent ends at once. */
    private static final Set<Code> FATAL = EnumSet.of(Code.MODULE, Code.SETTINGS, Code.GUARD, Code.PORT);

    @Override
    public List<Problem> check(Config config, boolean starts) throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            OriginalState notes = OriginalState.in(config.stateDir());
            Optional<String> harm =
                    Coexistence.objection(config, new RecordingKernel(kernel, kernel, notes).dump(), kernel);
            if (harm.isPresent()) {
                throw ExitException.config(harm.get());
            }
            DoctorChecks checks = new DoctorChecks(config, kernel);
            if (!AgentClient.at(config.location()).isRunning()) {
                checks.checkStart();
            }
            for (Problem problem : checks.problems) {
                boolean needed = problem.code() == Code.ENCRYPT && config.encrypt() == Config.Encrypt.REQUIRE;
                if (!problem.isNote() && (needed || (starts && FATAL.contains(problem.code())))) {
                    throw ExitException.unavailable(problem + "\nNothing was changed.");
                }
            }
            return checks.problems;
        } catch (KernelException e) {
            return unchecked(ExitException.of(e.errno(), e.text()), starts);
        } catch (ExitException e) {
            return unchecked(e, starts);
        }
    }

    /** A container that only writes the settings has no CAP_NET_ADMIN. */
    private static List<Problem> unchecked(ExitException why, boolean starts) throws ExitException {
        if (starts || why.status() != ExitException.NO_PERMISSION) {
            throw why;
        }
        return List.of(Code.UNJUDGED.note("this host, because the checks need CAP_NET_ADMIN; run 'onlink doctor'"));
    }
}
