package io.onlink.feature.workload.command;

import static io.onlink.command.call.Options.PLACE;
import static io.onlink.command.call.Options.with;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.system.Programs;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.Network;
import java.io.PrintStream;
import java.util.List;

/** The command {@code onlink network} connects a container runtime to the mesh. */
public final class NetworkCommand {
    public static final Option RUNTIME = Option.required(
            "",
            "RUNTIME",
            "docker, podman or cni. docker-27 is another name of docker. Without it, --apply takes Docker if that"
                    + " runs, or else Podman.");
    public static final Option APPLY =
            Option.optional("--apply", "", "Create or update the network instead of printing how.");

    public static final List<Command> COMMANDS =
            List.of(new Command("network", Command.CHANGE, with(PLACE, RUNTIME, APPLY), NetworkCommand::network, """
                        Connect Docker, Podman or CNI to the mesh.
                        Without --apply, prints the commands or the file that do it.
                        $ onlink network docker --apply
                        $ onlink network podman --apply"""));

    private NetworkCommand() {}

    private static int network(Invocation call) throws ConfigException, ExitException {
        String label = call.value(RUNTIME, "");
        String problem = label.isEmpty() ? "the runtime is missing" : "there is no runtime '" + label + "'";
        boolean apply = call.has(APPLY);
        ContainerRuntime runtime = (label.isEmpty() && apply ? Runtimes.find() : ContainerRuntime.of(label))
                .orElseThrow(() ->
                        ExitException.config("network: " + problem + "; give one of " + ContainerRuntime.labels()));
        AgentClient agent = AgentLookup.find(call);
        Network network = new WorkloadClient(agent).network(runtime);
        call.out().print(apply ? Runtimes.connect(runtime, network, agent.location()) + "\n" : runtime.text(network));
        if (apply && runtime == ContainerRuntime.PODMAN && !Programs.exists("podman")) {
            call.streams().err().println("onlink: warning: the network's file is there, but podman is not installed");
        }
        return call.written(0);
    }

    /** Updates Podman's network with the agent's present values. A failure only warns, because the agent asks again. */
    public static void updatePodman(AgentClient agent, PrintStream err) {
        try {
            if (PodmanNetwork.isMaintained(agent.location())) {
                PodmanNetwork.update(new WorkloadClient(agent).network(ContainerRuntime.PODMAN));
            }
        } catch (ExitException e) {
            err.println("onlink: warning: Podman's network stays as it is: " + e.text());
        }
    }
}
