package io.onlink.feature.names.command;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.command.client.AgentClient;
import io.onlink.command.system.Service;
import io.onlink.feature.names.HostsFile;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.feature.workload.command.NetworkCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/** Writes, as root, the files that the agent needs but may not write. It takes only checked values from the agent. */
public final class RootFiles {
    private RootFiles() {}

    /** Updates dnsmasq, Podman's network and {@code /etc/hosts}. {@code err} gets the warnings. */
    public static void update(AgentClient agent, PrintStream err) throws ExitException {
        Optional<ResolverFiles> dns = new NamesClient(agent).resolverFiles();
        if (dns.isPresent() && agent.location().isDefault() && Service.isInstalled()) {
            ResolverService.apply(dns.get(), err);
            ResolverService.copyServices(agent.location().runDir());
        }
        NetworkCommand.updatePodman(agent, err);
        writeHosts(new NamesClient(agent).names());
    }

    /**
     * Updates the names in dnsmasq and in {@code /etc/hosts}. It leaves new settings of dnsmasq alone, because a
     * restart of dnsmasq also ends {@code onlink-containers}, which calls this method.
     */
    public static void updateWithoutRestart(AgentClient agent, PrintStream err) throws ExitException {
        ResolverService.copyServices(agent.location().runDir());
        Optional<ResolverFiles> dns = new NamesClient(agent).resolverFiles();
        if (dns.isPresent() && ResolverService.needsOnlyReload(dns.get())) {
            ResolverService.apply(dns.get(), err);
        }
        writeHosts(new NamesClient(agent).names());
    }

    /** Makes these lines the content of Onlink's block in {@code /etc/hosts}. An empty list removes the block. */
    public static void writeHosts(List<String> lines) throws ExitException {
        try {
            if (!HostsFile.SYSTEM.read().equals(lines)) {
                HostsFile.SYSTEM.write(lines);
            }
        } catch (IOException e) {
            throw ExitException.unavailable("cannot change " + HostsFile.SYSTEM.file() + ": " + IoErrors.text(e)
                    + "; it must be a file that root can replace, not a mount");
        }
    }
}
