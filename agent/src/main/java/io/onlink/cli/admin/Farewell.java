package io.onlink.cli.admin;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.command.client.AgentWait;
import io.onlink.command.system.HostKeys;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.RejoinStore;
import io.onlink.core.gossip.RunKeys;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.RejoinFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.feature.grants.GrantFiles;
import io.onlink.feature.nat.AddressQuestions;
import io.onlink.linux.NamespaceLock;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Announces the leave of a host whose agent is stopped. The command takes part in gossip under the host's name and node
 * key, and then leaves as an agent does. It claims no subnet, so it cannot take one from another host. It changes
 * neither the kernel nor a file.
 */
final class Farewell {
    /** An agent that runs answers within a second. */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    /** A member ignores the leave of a run that it has never heard, so gossip gets this time to reach all members. */
    private static final Duration SPREAD = Duration.ofSeconds(3);

    private Farewell() {}

    /** Reads the addresses of members like an agent, but stores none. */
    private record Places(Path directory) implements RejoinStore {
        @Override
        public List<Contact> last() {
            return RejoinFile.read(directory);
        }

        @Override
        public void keep(List<Contact> members) {}
    }

    /** Returns when the leave is sent. Otherwise the exception says why no member was told. */
    @SuppressWarnings("try") // The lock only keeps an agent from starting meanwhile.
    static void announce(Config config) throws ExitException {
        try (NamespaceLock lock = NamespaceLock.take()) {
            GossipSettings settings = settings(config);
            GossipSockets sockets = new GossipSockets(settings);
            AddressQuestions.answerAt(sockets, AddressQuestions.Adviser.NONE);
            try (GossipDriver gossip = new GossipDriver(
                    settings, sockets, new Places(config.stateDir()), (snapshot, at) -> {}, new SecureRandom())) {
                gossip.start();
                if (AgentWait.until(() -> !gossip.isAlone(), PATIENCE)) {
                    LockSupport.parkNanos(SPREAD.toNanos());
                }
                boolean heard = !gossip.isAlone();
                gossip.leave();
                if (!heard) {
                    throw ExitException.unavailable("no member has answered for " + PATIENCE.toSeconds() + " s");
                }
            }
        } catch (KernelException | MembershipException | IOException e) {
            throw ExitException.unavailable(String.valueOf(e.getMessage()));
        }
    }

    private static GossipSettings settings(Config config) throws ExitException, IOException {
        Path state = config.stateDir();
        FactsFile facts = new FactsFile(StateDirectory.of(state));
        Ipv4 nodeIp = NodeIp.of(config).orElseThrow(() -> ExitException.unavailable("this host has no route to them"));
        // A clone must not announce the leave of its original.
        List<String> machine = facts.get(FactsFile.Fact.MACHINE);
        List<Ipv4> lastNodeIp = facts.get(FactsFile.Fact.NODE_IP, Ipv4::parse);
        if (machine.isEmpty() && lastNodeIp.isEmpty()) {
            throw ExitException.unavailable("its state does not show whether it is a copy of another host");
        } else if (machine.isEmpty()
                ? !lastNodeIp.contains(nodeIp)
                : !machine.equals(FactsFile.machine(FactsFile.MACHINE_ID, nodeIp))) {
            throw ExitException.unavailable("the agent last ran on another machine, or not at " + nodeIp);
        }
        NodeKeyPair key = NodeKeyFile.read(state, config.nodeName())
                .orElseThrow(() -> ExitException.unavailable("this host has no node key"));
        Optional<Ipv4> outside = config.sharedNat() ? Optional.of(Placeholder.of(key.key())) : facts.publicIp(nodeIp);
        Site site = new Site(config.privateNetwork().orElse(""), outside.map(ip -> new Site.Nat(nodeIp, ip)));
        List<Advertisement> peers =
                PeerCacheFile.read(state).stream().map(site::localize).toList();
        GrantToken grant = GrantFiles.read(config, nodeIp, key.key()).grant();
        if (grant.isNone() && peers.stream().anyMatch(advert -> !advert.grant().isNone())) {
            throw ExitException.unavailable("they have grants, and this host's settings name none");
        }
        NodeName name = new NodeName(config.nodeName());
        RunKeys run = RunKeys.of(key, new SecureRandom());
        Advertisement self = new Advertisement(
                name,
                new Run(
                        run.boot(),
                        new NodeStateFile(state, name).nextGeneration(),
                        config.gossipPort(),
                        Version.read().version(),
                        Optional.of(new Identity(key.key(), 0, Ipv4.ANY))),
                new Claim(nodeIp, List.of(), 0, grant, false, Reservations.NONE),
                new Capabilities(
                        config.sharedNat()
                                ? Set.of(Feature.BASELINE, Feature.BEHIND_SHARED_NAT)
                                : Set.of(Feature.BASELINE),
                        new Attachment(List.of(), 0, 0, 0, site)));
        Keyring keys = config.insecure()
                ? Keyring.INSECURE
                : HostKeys.read(config.keyFile(), state).current();
        return new GossipSettings(
                config.bind().orElse(nodeIp), config.gossipPort(), config.seeds(), self, keys, peers, Optional.of(run));
    }
}
