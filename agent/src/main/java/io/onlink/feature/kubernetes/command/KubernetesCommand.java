package io.onlink.feature.kubernetes.command;

import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.feature.kubernetes.Preparation;
import java.util.List;
import java.util.Map;

/** The command {@code onlink kubernetes} runs in the pod's init container. */
public final class KubernetesCommand {

    public static final List<Command> COMMANDS =
            List.of(new Command("kubernetes", Command.FOR_UNITS, List.of(), KubernetesCommand::kubernetes, """
                        Prepare the agent's start in a Kubernetes pod. The manifests run it.
                        Creates the mesh key of a new cluster, and writes subnet and pod network to kubernetes.yaml \
                        in the state directory. \
                        Reads the agent's settings from the environment.
                        $ onlink kubernetes"""));

    private KubernetesCommand() {}

    private static int kubernetes(Invocation call) throws ConfigException, ExitException {
        new ConfigReader().location(call.settings(), call.flags(), Map.of()); // This call refuses all flags.
        Preparation.run(call.environment(), call.out());
        return 0;
    }
}
