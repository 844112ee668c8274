package io.onlink.feature.names.command;

import io.onlink.base.error.ExitException;
import io.onlink.command.client.AgentClient;
import io.onlink.feature.names.ResolverFiles;
import java.util.List;
import java.util.Optional;

/** Asks the agent for the names of the hosts, and checks the answers as {@link AgentClient} requires. */
public record NamesClient(AgentClient agent) {
    /** Returns the lines for {@code /etc/hosts}. {@code HostsFile.write} leaves out all lines of another form. */
    public List<String> names() throws ExitException {
        return agent.value("/v1/names", page -> page.lines().toList());
    }

    /** Returns the files for dnsmasq, or nothing if the agent has not computed them. */
    public Optional<ResolverFiles> resolverFiles() throws ExitException {
        return agent.valueIfReady("/v1/dns", ResolverFiles::parse);
    }
}
