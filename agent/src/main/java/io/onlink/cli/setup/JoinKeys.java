package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.cli.admin.Invitation;
import io.onlink.cli.query.StoppedAgent;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostKeys;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.core.state.StoredKeys;
import io.onlink.extension.underlay.NodeIp;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** What {@code onlink join} does with the keys of an invitation. */
record JoinKeys(Invitation invitation, Config config) {
    /** What the host is to the invitation's mesh. */
    enum Relation {
        /** It has no key, or the invitation has none. */
        NEW,
        MEMBER,
        /** A rotation has left it behind, or it was removed. */
        FORMER,
        STRANGER
    }

    Relation relation() throws ExitException {
        if (HostFiles.keys(config.keyFile()).isEmpty() || !invitation.files().containsKey(Setting.KEY_FILE)) {
            return Relation.NEW;
        }
        List<String> invited = invited().fingerprints();
        HostKeys own = HostKeys.read(config.keyFile(), config.stateDir());
        List<String> current = own.current().fingerprints();
        if (own.retired().containsAll(invited) && StoppedAgent.isRemoved(config)) {
            throw ExitException.config("the invitation has a key that the mesh has retired; get a new one");
        } else if (!Collections.disjoint(current, invited) || !Collections.disjoint(own.retired(), invited)) {
            return invitation.extras().retired().contains(current.get(0)) || StoppedAgent.isRemoved(config)
                    ? Relation.FORMER
                    : Relation.MEMBER;
        }
        return Collections.disjoint(current, invitation.extras().retired()) ? Relation.STRANGER : Relation.FORMER;
    }

    /** Whether the invitation is from before a rotation that this host has taken part in. */
    boolean isOutdated() throws ExitException {
        return !config.insecure()
                && HostKeys.read(config.keyFile(), config.stateDir())
                        .retired()
                        .containsAll(invited().fingerprints());
    }

    /** Whether the grant of the invitation fits a host behind shared NAT. True if there is no authority. */
    boolean grantHasPlaceholder() {
        Optional<Ipv4> placeholder = invitation.extras().nodeKey().map(pair -> Placeholder.of(pair.key()));
        return invitation.content(Setting.AUTHORITY).isEmpty()
                || invitation.isRenewal()
                || invitation
                        .verified()
                        .flatMap(grant -> placeholder.filter(grant.nodeIps()::contains))
                        .isPresent();
    }

    Keyring invited() throws ExitException {
        if (!invitation.files().containsKey(Setting.KEY_FILE)) {
            return Keyring.INSECURE;
        }
        return HostKeys.parse(invitation.files().getOrDefault(Setting.KEY_FILE, ""), "the invitation");
    }

    /** For a host without settings. It takes over which keys are retired, so that its own invitations can tell. */
    void writeState() throws ExitException {
        try {
            if (invitation.extras().nodeKey().isPresent()) {
                NodeKeyFile.write(
                        config.stateDir(),
                        config.nodeName(),
                        invitation.extras().nodeKey().get());
            }
            if (!invitation.extras().retired().isEmpty()) {
                new StoredKeys(invited().keys(), invitation.extras().retired(), "").write(config.stateDir());
            } else {
                Files.deleteIfExists(StateFile.KEYS.in(config.stateDir()));
            }
        } catch (IOException e) {
            throw ExitException.config("cannot write to " + config.stateDir() + ": " + IoErrors.text(e));
        }
    }

    /** For a {@link Relation#FORMER} member. The key file goes last, so that an interrupted command can be repeated. */
    void replace(PrintStream out) throws ExitException {
        if (!invitation.isRenewal()) {
            renewIdentity();
        }
        // These name hosts that the mesh may have dropped meanwhile.
        for (StateFile file : List.of(StateFile.NODES, StateFile.VIEW, StateFile.DEAD)) {
            HostFiles.delete(file.in(config.stateDir()));
        }
        writeState();
        HostFiles.writeSecret(config.keyFile(), invited().text());
        out.println("this host was left behind or removed; it now has the mesh key "
                + invited().fingerprints().get(0));
    }

    /** Gives the host a new node key, and the invitation's grant. */
    void renewIdentity() throws ExitException {
        Optional<String> grant = invitation.grant();
        if (grant.isPresent() && config.grant().isPresent()) {
            HostFiles.writePublic(config.grant().get(), grant.get());
        }
        // The old one may be removed. A grant that stays may name it.
        if (grant.isPresent() || config.grant().isEmpty()) {
            writeNodeKey(invitation.extras().nodeKey().orElseGet(() -> NodeKeyPair.generate(new SecureRandom())));
        }
    }

    void writeNodeKey(NodeKeyPair key) throws ExitException {
        try {
            NodeKeyFile.write(config.stateDir(), config.nodeName(), key);
        } catch (IOException e) {
            throw ExitException.config("cannot write to " + config.stateDir() + ": " + IoErrors.text(e));
        }
    }

    /** Stores a fact for the agent's next start. */
    void write(FactsFile.Fact fact, List<?> values) throws ExitException {
        try {
            new FactsFile(StateDirectory.of(config.stateDir())).write(fact, values);
        } catch (IOException e) {
            throw ExitException.config("cannot write to " + config.stateDir() + ": " + IoErrors.text(e));
        }
    }

    /** The agent's next start advertises this address. */
    void writePublicIp(Ipv4 address) throws ExitException {
        write(
                FactsFile.Fact.PUBLIC_IP,
                NodeIp.of(config).map(nodeIp -> List.of(nodeIp, address)).orElse(List.of()));
    }
}
