package io.onlink.feature.grants.command;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentWait;
import io.onlink.core.mesh.NodeName;
import java.io.PrintStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Turns the arguments of {@code onlink invite} into a signed and listed grant. If a rule of {@link Granting} refuses
 * the grant, a method throws {@link IllegalArgumentException} and changes nothing.
 *
 * @param signers the public keys that the mesh trusts; empty if the mesh does not check grants yet
 */
public record GrantRequest(Invocation call, AgentClient agent, AuthorityDirectory authority, Optional<String> signers) {
    /** How long a token's invitation waits for a silent peer at the new host's address to lose its routes. */
    private static final Duration LINGERING = Duration.ofSeconds(90);

    /**
     * A signed grant, with the other values that the invitation passes to its host.
     *
     * @param grant the content of the grant file
     * @param key the new node key; empty if the host keeps its key
     * @param subnets the subnets that the new host needs as a setting; empty if it will choose the granted ones itself
     */
    public record Issued(Holder holder, String grant, Optional<NodeKeyPair> key, List<Prefix> subnets) {}

    /** Returns whether the call is for a host that has been a member: it has --renew, --rename or --replace. */
    public static boolean changesMember(Invocation call) throws ExitException {
        int given = (call.has(Options.RENEW) ? 1 : 0)
                + (call.has(Options.REPLACE) ? 1 : 0)
                + call.values(Options.RENAME).size();
        if (given > 1) {
            throw ExitException.config("give only one of --renew, --rename and --replace");
        }
        return given == 1;
    }

    /** Issues the grant for {@code onlink invite NAME ADDRESS}, or for the forced command of a join token. */
    public Issued issue(Granting.Wish wish) throws ConfigException, ExitException {
        Optional<Ipv4> client = wish.name().endsWith("*") ? Optional.of(clientOfToken(wish)) : Optional.empty();
        if (client.isEmpty() && wish.addresses().isEmpty()) {
            throw ExitException.config("a grant is for one address; run: onlink invite NAME ADDRESS");
        }
        try (GrantSession session = GrantSession.open(authority, agent, err())) {
            session.requireWritable();
            session.requireMembers();
            Granting granting = session.granting();
            NodeKeyPair key = granting.newKey(new SecureRandom());
            if (client.isPresent()) {
                if (granting.isRemovedGroup(wish.name())) {
                    throw new ExitException(
                            ExitException.NO_PERMISSION,
                            "the group " + wish.name() + " was removed; to use it again, run on the authority's host:"
                                    + " onlink token create '" + wish.name() + "'");
                }
                Holder pool = granting.pool(wish.name(), wish.subnets());
                return sign(session, granting.groupHost(pool, client.get(), key.key()), key);
            }
            return sign(session, decide(session, wish, key.key()), key);
        }
    }

    private Holder decide(GrantSession session, Granting.Wish wish, NodeKey newKey) throws ExitException {
        Granting granting = session.granting();
        Optional<NodeKey> given =
                call.values(Options.KNOWN_KEY).stream().findFirst().map(NodeKey::parse);
        if (call.has(Options.RENEW)) {
            return granting.renew(wish, given);
        }
        Set<String> taken = new HashSet<>(granting.names());
        if (!call.values(Options.RENAME).isEmpty()) {
            String old = new NodeName(call.value(Options.RENAME, "")).text();
            taken.remove(old);
            NameCheck.check(wish.name(), taken, session.config(), agent);
            return granting.rename(old, wish, given, newKey);
        }
        NameCheck.check(wish.name(), taken, session.config(), agent);
        if (call.has(Options.REPLACE)) {
            return granting.replace(wish, newKey);
        }
        Holder host = granting.invite(wish, newKey);
        warnOfEarlierGrants(granting, host);
        return host;
    }

    private void warnOfEarlierGrants(Granting granting, Holder host) {
        if (granting.hasOtherKeys(host)) {
            err().println("onlink: warning: the earlier grants of " + host.name()
                    + " stay valid; an invitation with --replace revokes them");
        }
    }

    /** Signs the grant, and only then commits the session. So a failure to sign revokes and lists nothing. */
    private Issued sign(GrantSession session, Holder host, NodeKeyPair newKey) throws ExitException {
        String grant = authority.sign(host.grant(), signers);
        session.granting().requireRoomForRemovals(0);
        session.commit().stream()
                .map(Holder::name)
                .distinct()
                .forEach(name -> err().println("revoked the earlier grants of " + name));
        err().println("granted " + Prefix.joined(host.prefixes()) + " to " + host.name());
        if (!host.key().equals(Optional.of(newKey.key()))) {
            return new Issued(host, grant, Optional.empty(), List.of());
        }
        return new Issued(host, grant, Optional.of(newKey), session.granting().subnetsToSet(host));
    }

    /**
     * Returns the source address of a join token's SSH connection, which is the only input that the client supplies.
     * First waits up to {@link #LINGERING} for a silent peer at that address to lose its routes.
     */
    private Ipv4 clientOfToken(Granting.Wish wish) throws ExitException {
        String connection = call.environment().getOrDefault("SSH_CONNECTION", "");
        if (!Holder.isGroup(wish.name())
                || !connection.matches("[0-9.]+ .*")
                || !wish.addresses().isEmpty()
                || !wish.lans().isEmpty()
                || changesMember(call)) {
            throw ExitException.config("a group such as 'web-*' is for the forced command of an SSH key, which"
                    + " 'onlink token create' writes. It takes the IPv4 address of that connection, and no other option"
                    + " than --subnet");
        }
        Ipv4 address = Ipv4.parse(connection.split(" ", 2)[0]);
        var unused = AgentWait.untilNone(
                () -> agent.liveStatus().peers().stream()
                        .filter(peer -> peer.silent() && peer.nodeIp().equals(address))
                        .toList(),
                LINGERING);
        return address;
    }

    private PrintStream err() {
        return call.streams().err();
    }
}
