package io.onlink.cli.grant;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Options;
import io.onlink.cli.client.AgentClient;
import io.onlink.cli.client.Answers;
import io.onlink.cli.client.LiveStatus;
import io.onlink.cli.query.AgentWait;
import io.onlink.cli.system.SettingsLock;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/** Turns the arguments of {@code onlink invite NAME ADDRESS} into a signed grant, and lists that grant in the authority's directory. */
public record GrantRequest(Invocation call, AgentClient agent, AuthorityDirectory authority) {
    /** How long a dead host may keep its routes while a new machine answers at its address. */
    private static final Duration LINGERING = Duration.ofSeconds(90);

    /**
     * The result.
     *
     * @param grant the content of the grant file
     * @param key the new node key; empty for a renewal
     */
    public record Issued(String name, String grant, Optional<NodeKeyPair> key) {}

    /** {@code signers} are the public keys that the mesh trusts. Throws {@link IllegalArgumentException} if a rule refuses the grant. */
    public Issued issue(Granting.Wish wish, Optional<String> signers) throws ConfigException, ExitException {
        Optional<Ipv4> client = wish.name().endsWith("*") ? Optional.of(clientOfToken(wish)) : Optional.empty();
        if (client.isEmpty() && wish.addresses().isEmpty()) {
            throw ExitException.config("a grant is for one address; run: onlink invite NAME ADDRESS");
        }
        SettingsLock lock = authority.lock(call.streams().err());
        try (lock) {
            Granting rules = rules();
            if (call.has(Options.RENEW)) {
                Holder host = rules.renew(
                        wish,
                        call.values(Options.KNOWN_KEY).stream().findFirst().map(NodeKey::parse));
                return sign(host, host, Optional.empty(), signers);
            }
            NodeKeyPair key = rules.newKey(new SecureRandom());
            if (client.isPresent()) {
                Holder pool = rules.pool(wish.name(), wish.subnets());
                return sign(rules.groupHost(pool, client.get(), key.key()), pool, Optional.of(key), signers);
            }
            Holder host = rules.newHost(wish, key.key());
            if (Granting.latest(rules.listed(), host.name()).isPresent()) {
                call.streams()
                        .err()
                        .println("onlink: warning: the earlier grants of " + host.name()
                                + " stay valid until 'onlink remove " + host.name() + "'");
            }
            return sign(host, host, Optional.of(key), signers);
        }
    }

    private Issued sign(Holder host, Holder entry, Optional<NodeKeyPair> key, Optional<String> signers)
            throws ExitException {
        String grant = authority.sign(host.grant(), signers);
        authority.add(entry);
        call.streams().err().println("granted " + Prefix.joined(host.prefixes()) + " to " + host.name());
        return new Issued(host.name(), grant, key);
    }

    /** The address from which the holder of a token has connected. Nothing else that the holder sends is read. */
    private Ipv4 clientOfToken(Granting.Wish wish) throws ExitException {
        String connection = call.environment().getOrDefault("SSH_CONNECTION", "");
        if (!wish.name().matches("[\\w.-]+\\*")
                || !connection.matches("[0-9.]+ .*")
                || !wish.addresses().isEmpty()
                || !wish.lans().isEmpty()
                || call.has(Options.RENEW)) {
            throw ExitException.config(
                    "a group such as 'web-*' is for the forced command of an SSH key. It takes the IPv4 address of that connection, and no other option than --subnet");
        }
        Ipv4 address = Ipv4.parse(connection.split(" ", 2)[0]);
        var unused = AgentWait.untilNone(
                () -> agent.liveStatus().peers().stream()
                        .filter(peer -> peer.silent() && peer.nodeIp().equals(address))
                        .toList(),
                LINGERING);
        return address;
    }

    private Granting rules() throws ConfigException, ExitException {
        Optional<Answers.Settings> settings = agent.settings();
        LiveStatus status = agent.liveStatus();
        if (settings.isEmpty() || status.subnets().isEmpty()) {
            throw ExitException.unavailable("the agent does not know the members yet; see 'onlink status'");
        }
        return ThisHost.read(settings.get().config(Path.of("/dev/null"))).granting(status, authority.list());
    }

    /** For an invitation in the form of 0.5.0, which may grant a pool around other hosts' subnets on purpose. Throws as {@link #issue} does. */
    public void checkSubnets(Granting.Wish wish) throws ConfigException, ExitException {
        if (wish.subnets().isEmpty()) {
            call.streams()
                    .err()
                    .println(
                            "onlink: warning: this grant covers the subnets of all hosts; to avoid that, run: onlink invite NAME ADDRESS");
        } else if (!agent.liveStatus().subnets().isEmpty()) {
            Granting rules = rules();
            for (Prefix subnet : wish.subnets()) {
                try {
                    rules.checkSubnet(wish.name(), subnet);
                } catch (IllegalArgumentException e) {
                    if (rules.live().stream()
                            .anyMatch(one -> !one.name().equals(wish.name())
                                    && one.prefixes().stream().anyMatch(taken -> taken.contains(subnet)))) {
                        throw e;
                    }
                    call.streams().err().println("onlink: warning: " + e.getMessage());
                }
            }
        }
    }
}
