package io.onlink.feature.hostcheck.command;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Undo;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.feature.hostcheck.ManagerFiles;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Marks the links of the mesh as unmanaged in systemd-networkd and NetworkManager, which would otherwise remove the
 * agent's addresses and routes. Both programs remove their own configuration from a link that becomes unmanaged. So
 * Onlink never marks a link that another program has configured.
 */
public final class NetworkManagers {
    /**
     * This is the name of the script that reverts {@link #hideLinks}. The script also serves as a timestamp: the
     * systemd service runs {@link #hideLinks} at its start if the script is missing or older than the settings file.
     */
    private static final String UNDO = "network-managers";

    private NetworkManagers() {}

    /**
     * Returns whether a program other than Onlink has configured the link {@code name}. That is so if a configuration
     * file of a network manager names the link, or if the link has an address or a tunnel route that is not Onlink's.
     */
    public static boolean isConfigured(String name, Config config, LinuxKernel kernel) throws KernelException {
        Link link = new RecordingKernel(kernel, kernel, OriginalState.in(config.stateDir()))
                .dump()
                .link(name)
                .orElse(null);
        if (link != null
                && !(link.foreignAddresses().isEmpty() && link.ownAddresses().containsAll(link.ipv6()))) {
            return true;
        }
        boolean hasOldRoutes = name.equals(config.tunnel())
                && !kernel.foreignTunnelRoutes(config.overlay()).isEmpty();
        return hasOldRoutes || !ManagerFiles.naming(name).isEmpty();
    }

    /**
     * Tells systemd-networkd and NetworkManager to leave the links of the mesh alone. Skips each link that is already
     * marked as unmanaged, or that another program has configured.
     */
    public static void hideLinks(Config config) throws ExitException {
        // The set includes tunl0 (Link.FALLBACK), because the kernel creates it beside any IPIP tunnel, and a
        // systemd-networkd file that matches all links would bring it up.
        Set<String> links =
                new TreeSet<>(List.of(Device.PREFIX + "*", ResolverFiles.LINK, Link.FALLBACK, config.tunnel()));
        config.bridge().ifPresent(links::add);
        List<String> free = new ArrayList<>();
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            for (String link : links) {
                if (!ManagerFiles.isHidden(link) && !isConfigured(link, config, kernel)) {
                    free.add(link);
                }
            }
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
        // systemd-networkd and NetworkManager also read configuration files under /run. If /etc is read-only, Onlink's
        // systemd service writes its files under /run after each boot.
        String root = Files.isWritable(Path.of("/etc")) ? "/etc" : "/run";
        if (root.equals("/etc")) {
            noteUndo();
        }
        for (String link : free) {
            String name = "onlink-" + link.replace("-*", "");
            HostFiles.update(
                    Path.of(root, "NetworkManager/conf.d", name + ".conf"),
                    "[device-" + name + "]\nmatch-device=interface-name:" + link + "\nmanaged=0\n");
            HostFiles.update(
                    Path.of(root, "systemd/network", "00-" + name + ".network"),
                    "[Match]\nName=" + link + "\n[Link]\nUnmanaged=yes\n");
        }
        if (!free.isEmpty()) {
            Programs.step("reload-managers", free.toArray(String[]::new));
        }
        Undo.touch(UNDO);
    }

    /**
     * Writes the script with which {@code onlink reset} or a purge of Onlink's package deletes the files that mark
     * Onlink's links as unmanaged. The script deletes every {@code 00-onlink-*.network} of systemd-networkd and every
     * {@code onlink-*.conf} of NetworkManager under /etc, even if the user has written the file.
     */
    public static void noteUndo() throws ExitException {
        Undo.note(UNDO, """
                rm -f /etc/systemd/network/00-onlink-*.network /etc/NetworkManager/conf.d/onlink-*.conf
                [ -e /usr/sbin/NetworkManager ] || rmdir -p /etc/NetworkManager/conf.d 2>/dev/null || true""");
    }
}
