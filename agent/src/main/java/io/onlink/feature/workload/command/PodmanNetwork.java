package io.onlink.feature.workload.command;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.error.ExitException;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Service;
import io.onlink.command.system.SettingsLock;
import io.onlink.command.system.Undo;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.NetworkFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Maintains the network {@code onlink} of Podman. Podman finds it through a symbolic link to a file that is rewritten
 * when the subnet or the MTU changes.
 *
 * <p>Podman acts on that file as root. So with the systemd service, {@code onlink names} writes the file from checked
 * values. Without the service nothing runs that command, and the link points to a file of the agent.
 */
public final class PodmanNetwork {
    /** This directory exists once Podman has run since the boot. Asking Podman instead would create its files. */
    static final Path RUN_DIR = Path.of("/run/libpod");

    private PodmanNetwork() {}

    /** Returns whether commands must keep Podman's network up to date for this agent, which runs as the service. */
    public static boolean isMaintained(AgentLocation agent) {
        return agent.isDefault() && Files.exists(ContainerRuntime.PODMAN_UNDO) && Service.isInstalled();
    }

    /** Rewrites the network's file that root owns. A network that the user has deleted or replaced stays as it is. */
    public static void update(Network network) throws ExitException {
        write(ContainerRuntime.podmanFile(network), false);
    }

    /** Removes Onlink's name server from the network, so that the containers use the host's name servers again. */
    public static void dropResolver() throws ExitException {
        if (present().contains(ContainerRuntime.PODMAN_RESOLVER)) {
            write(present().replace(ContainerRuntime.PODMAN_RESOLVER, ""), false);
        }
    }

    private static String present() throws ExitException {
        return Files.exists(ContainerRuntime.PODMAN_COPY) ? HostFiles.readUtf8(ContainerRuntime.PODMAN_COPY) : "";
    }

    private static void write(String text, boolean create) throws ExitException {
        // The systemd unit and a user's command may write the file at the same time.
        SettingsLock lock = SettingsLock.take(Path.of("/run/podman.json"), SettingsLock.PATIENCE, System.err);
        try (lock) {
            Optional<Path> target = target();
            boolean linked = target.equals(Optional.of(ContainerRuntime.PODMAN_COPY));
            boolean resolver = text.contains(ContainerRuntime.PODMAN_RESOLVER);
            if (linked && Files.exists(RUN_DIR) && resolver != present().contains(ContainerRuntime.PODMAN_RESOLVER)) {
                // Podman reads the name server from the file only for its first container, so it is told directly. This
                // command writes through the symbolic link. Before Podman 4.4, it fails harmlessly.
                Programs.run(
                        "podman",
                        "network",
                        "update",
                        Network.NAME,
                        resolver ? "--dns-add" : "--dns-drop",
                        Network.RESOLVER.toString());
                Programs.step("reload-aardvark");
            }
            HostFiles.update(ContainerRuntime.PODMAN_COPY, text);
            // A link to the agent's own file, as version 0.5.0 creates it, is replaced too.
            if (linked || create || target.equals(Optional.of(Path.of("/var/lib/onlink/podman.json")))) {
                noteUndo();
                HostFiles.link(ContainerRuntime.PODMAN_FILE, ContainerRuntime.PODMAN_COPY);
            }
        }
    }

    private static Optional<Path> target() {
        try {
            return Optional.of(Files.readSymbolicLink(ContainerRuntime.PODMAN_FILE));
        } catch (IOException noLink) {
            return Optional.empty();
        }
    }

    /** Creates or updates the network, and returns what to tell the user. */
    static String connect(Network network, AgentLocation agent) throws ExitException {
        Path ofAgent = new NetworkFiles(agent.runDir(), agent.stateDir()).podman();
        if ((agent.isDefault() && Service.isInstalled()) || !Files.exists(ofAgent)) {
            write(ContainerRuntime.podmanFile(network), true);
        } else {
            noteUndo();
            HostFiles.link(ContainerRuntime.PODMAN_FILE, ofAgent);
        }
        return "Podman has the network onlink: podman run --network onlink";
    }

    private static void noteUndo() throws ExitException {
        // Podman needs the file to stop a container, so the script keeps a copy: the link's target is deleted too.
        Undo.note("podman", """
                file=%s
                if [ -d /run/libpod ] && [ -n "$(podman ps -q --filter network=onlink 2>/dev/null)" ]; then
                  [ ! -L "$file" ] || cp --remove-destination "$(readlink "$file")" "$file"
                  echo 'containers use the network; stop them, then run: podman network rm onlink' >&2
                  exit 1
                fi
                rm -f "$file" %s""".formatted(ContainerRuntime.PODMAN_FILE, ContainerRuntime.PODMAN_COPY));
    }
}
