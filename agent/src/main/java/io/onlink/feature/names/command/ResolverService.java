package io.onlink.feature.names.command;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.command.system.SettingsLock;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.feature.names.ResolverHost;
import io.onlink.feature.names.ServicesFile;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.command.Containers;
import io.onlink.feature.workload.command.PodmanNetwork;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Starts, reloads and stops the unit that runs dnsmasq, and writes its files. The agent's sandbox allows none of this,
 * so commands do it as root.
 */
public final class ResolverService {
    private static final String UNIT = "onlink-dns.service";

    private ResolverService() {}

    /** Returns why dnsmasq cannot run on this host although the settings ask for it, if there is a reason. */
    public static Optional<Problem> obstacle(Config config, boolean service) {
        if (config.dns() && !service) {
            return Optional.of(Code.DNS
                    .error("the setting dns works only with the systemd service")
                    .advise("install the package"));
        }
        if (!config.dns()) {
            return Optional.empty();
        } else if (Programs.exists("dnsmasq")) {
            return ResolverHost.portLeft().or(() -> portHolder().map(ResolverHost::portTaken));
        }
        Problem missing = Code.DNS.error("the setting dns needs the program dnsmasq");
        return Stream.of("apt install dnsmasq-base", "dnf install dnsmasq")
                .filter(command -> Programs.exists(command.split(" ", 2)[0]))
                .findFirst()
                .map(command -> missing.run("to install it", command))
                .or(() -> Optional.of(missing.advise("install it")));
    }

    /**
     * Returns the program that listens on port 53 of the wildcard address, if any. The unit checks dnsmasq's own
     * addresses itself, at each start.
     */
    private static Optional<String> portHolder() {
        return Optional.of(Programs.step("port-holder"))
                .filter(Programs.Result::succeeded)
                .map(Programs.Result::output);
    }

    /** Starts dnsmasq again if it has given up port 53 to another program, and returns whether that was the case. */
    public static boolean retry() throws ExitException {
        boolean left = HostFiles.delete(ResolverFiles.PORT_HOLDER);
        if (left) {
            control("start", System.err);
        }
        return left;
    }

    /** Returns whether dnsmasq runs, and {@link #apply} has given it the agent's files. */
    public static boolean runs() {
        return Files.exists(ResolverFiles.APPLIED)
                && Programs.run("systemctl", "-q", "is-active", UNIT).succeeded();
    }

    /**
     * Writes the files, and lets dnsmasq read them. Only new settings restart it. An interrupted call can be repeated.
     */
    public static void apply(ResolverFiles files, PrintStream err) throws ExitException {
        if (files.equals(ResolverFiles.NONE)) {
            remove();
            return;
        }
        Path directory = ResolverFiles.DIRECTORY;
        try {
            HostFiles.makeDirectory(directory);
        } catch (IOException e) {
            throw ExitException.unavailable("cannot create " + directory + ": " + IoErrors.text(e));
        }
        SettingsLock lock = SettingsLock.take(ResolverFiles.APPLIED, SettingsLock.PATIENCE, err);
        try (lock) {
            String applied = Files.exists(ResolverFiles.APPLIED) ? HostFiles.readUtf8(ResolverFiles.APPLIED) : "";
            if (applied.equals(files.stamp())) {
                control("start", err);
                return;
            }
            boolean onlyReload = applied.startsWith(files.settingsStamp());
            if (onlyReload) {
                // The stamp of the settings stays during the update, or the agent would ask for a restart of dnsmasq.
                HostFiles.writePublic(ResolverFiles.APPLIED, files.settingsStamp());
            } else {
                HostFiles.delete(ResolverFiles.APPLIED);
            }
            HostFiles.writePublic(directory.resolve("dnsmasq.conf"), files.settings());
            HostFiles.writePublic(directory.resolve("names/hosts"), files.hosts());
            HostFiles.writePublic(directory.resolve("servers"), files.servers());
            if (onlyReload) {
                reload(err);
            } else {
                HeldQueries queries = new HeldQueries(applied.isEmpty() ? List.of() : files.addresses());
                control("restart", err);
                queries.answer();
            }
            HostFiles.writePublic(ResolverFiles.APPLIED, files.stamp());
        }
    }

    /** Returns whether {@code files} differ from dnsmasq's present files, but need no restart of dnsmasq. */
    public static boolean needsOnlyReload(ResolverFiles files) throws ExitException {
        String applied = Files.exists(ResolverFiles.APPLIED) ? HostFiles.readUtf8(ResolverFiles.APPLIED) : "";
        return applied.startsWith(files.settingsStamp()) && !applied.equals(files.stamp());
    }

    /** Gives dnsmasq the addresses of the services from the agent's run directory, if they have changed. */
    public static void copyServices(Path runDir) throws ExitException {
        if (Files.isDirectory(ResolverFiles.DIRECTORY)) {
            try {
                String checked = ServicesFile.readChecked(runDir);
                if (!ServicesFile.isCopied(checked)) {
                    HostFiles.writePublic(ServicesFile.COPY, checked);
                    signal();
                }
            } catch (NoSuchFileException e) {
                // The addresses of the services have not changed since the agent started.
            } catch (IOException e) {
                throw ExitException.unavailable("cannot read the agent's file of services: " + IoErrors.text(e));
            }
        }
    }

    /**
     * Makes a running dnsmasq read its files again, and returns whether one runs. Unlike {@code systemctl reload}, a
     * signal also works during a shutdown.
     */
    public static boolean signal() {
        return Programs.run("systemctl", "kill", "--kill-who=main", "--signal=HUP", UNIT)
                .succeeded();
    }

    private static void reload(PrintStream err) {
        if (!signal()) {
            control("start", err);
        }
    }

    /** Runs systemctl on dnsmasq's unit. A failure only warns, because the agent reports a stopped dnsmasq. */
    private static void control(String action, PrintStream err) {
        Programs.Result result = Programs.run("systemctl", action, UNIT);
        if (!result.succeeded()) {
            err.println("onlink: warning: " + result.output());
        }
    }

    /**
     * Stops dnsmasq, and deletes its nftables table and its files. The files go last, because they tell the agent that
     * the removal is unfinished.
     */
    public static void remove() throws ExitException {
        boolean used = ResolverFiles.exist();
        if (used) {
            HostFiles.delete(Network.RESOLVER_HAS_RUN);
            PodmanNetwork.dropResolver();
            var unused = Programs.run("systemctl", "stop", UNIT, "onlink-containers.service");
        }
        try {
            OwnedTable.remove(TableNames.DNS);
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
        if (used) {
            for (Path files : List.of(
                    Path.of("/var/lib/private/onlink-dns"),
                    ResolverFiles.LEASES,
                    ResolverFiles.SAVED,
                    ResolverFiles.DIRECTORY)) {
                HostFiles.deleteTree(files);
            }
        }
    }

    /** Returns messages about the containers that would lose their name server if this host stopped running one. */
    public static List<String> dependents() throws ExitException {
        return ResolverFiles.exist() ? Containers.needResolver() : List.of();
    }
}
