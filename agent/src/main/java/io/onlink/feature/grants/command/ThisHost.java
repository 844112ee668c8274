package io.onlink.feature.grants.command;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.http.Json;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.command.call.Invocation;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.LiveStatus;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.NodeStateFile;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.feature.grants.GrantAdvice;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The values of this host that its grant must cover. They can be read without an agent, because an agent does not start
 * if its grant does not fit.
 *
 * @param publicIp this host's public address, if it is behind a 1:1 NAT
 * @param key the node key; empty before the agent's first start
 */
public record ThisHost(
        Config config, Ipv4 nodeIp, Optional<Ipv4> publicIp, Optional<NodeKey> key, List<Prefix> subnets) {
    public static ThisHost read(Config config) throws ExitException {
        return read(
                config,
                config.nodeIp().isPresent()
                        ? LiveStatus.NONE
                        : AgentClient.at(config.location()).liveStatus());
    }

    static ThisHost read(Config config, LiveStatus status) throws ExitException {
        Optional<Ipv4> known = config.nodeIp().or(status::nodeIp);
        Ipv4 nodeIp = (known.isPresent() ? known : NodeIp.of(config))
                .orElseThrow(() -> ExitException.config("this host has no route to other hosts; give --node-ip"));
        try {
            return new ThisHost(
                    config,
                    nodeIp,
                    GrantAdvice.of(config, nodeIp).publicIp(),
                    NodeKeyFile.read(config.stateDir(), config.nodeName()).map(NodeKeyPair::key),
                    config.autoSubnet().isPresent()
                            ? new NodeStateFile(config.stateDir(), new NodeName(config.nodeName())).subnets()
                            : config.subnets());
        } catch (IOException e) {
            throw ExitException.config("cannot read the node key in " + config.stateDir() + ": " + IoErrors.text(e));
        }
    }

    /** Runs {@code onlink address}, which prints the node IP. Its JSON also has the name, public IP and node key. */
    public static int print(Invocation call) throws ConfigException, ExitException {
        ThisHost host = read(settings(call));
        call.out()
                .println(
                        call.wantsJson()
                                ? Json.text(Json.object(
                                        "name",
                                        host.config.nodeName(),
                                        "node_ip",
                                        host.nodeIp,
                                        "public_ip",
                                        host.publicIp.map(Ipv4::toString).orElse(""),
                                        "node_key",
                                        host.key.map(NodeKey::toString).orElse("")))
                                : host.nodeIp);
        return call.written(0);
    }

    /** Reads the settings, with a stand-in name if needed: a new host may be called localhost until it joins. */
    private static Config settings(Invocation call) throws ConfigException {
        try {
            return new ConfigReader().readWithAnySubnet(call.flags(), call.environment());
        } catch (ConfigException e) {
            return new ConfigReader()
                    .readWithAnySubnet(
                            Stream.concat(call.flags().stream(), Stream.of("--node-name=unnamed"))
                                    .toList(),
                            call.environment());
        }
    }

    Holder holder() {
        return new Holder(
                config.nodeName(),
                key,
                Stream.concat(Stream.of(nodeIp), publicIp.stream()).toList(),
                subnets);
    }

    /** Returns a message on what the grant lacks for this host, or "" if it fits. The name is not compared. */
    String excess(Grant grant, NodeKey ownKey) {
        String excess = grant.excess(
                grant.node(),
                nodeIp,
                Stream.concat(subnets.stream(), config.lans().stream()).toList());
        return excess.isEmpty() && config.sharedNat()
                ? grant.excess(grant.node(), Placeholder.of(ownKey), List.of())
                : excess;
    }

    GrantAdvice advice() {
        return new GrantAdvice(config, nodeIp, publicIp);
    }
}
