package io.onlink.feature.grants.command;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.command.client.AgentClient;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.SettingsEdit;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.feature.grants.Authority;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives this host its grant: from its own authority for {@code onlink init --grants}, or from a renewal for {@code
 * onlink join}.
 */
public record OwnGrant(HostSettings settings, PrintStream out) {
    /** Founds a mesh with grants: creates the authority, this host's node key and grant, and their settings. */
    public void found(AuthorityDirectory authority, Config config) throws ExitException {
        ThisHost host = ThisHost.read(config);
        NodeKeyPair key = NodeKeyPair.generate(new SecureRandom());
        try {
            GrantList list = GrantList.empty();
            Grant grant = new Granting(MeshFacts.ofNewMesh(config), list, "")
                    .invite(wish(host), key.key())
                    .grant();
            NodeKeyFile.write(config.stateDir(), config.nodeName(), key);
            create(authority);
            authority.write(list);
            HostFiles.writePublic(settings.fileOf(Setting.GRANT), authority.sign(grant, Optional.empty()));
        } catch (IOException e) {
            throw ExitException.config("cannot write to " + config.stateDir() + ": " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            throw ExitException.config("--grants: " + e.getMessage());
        }
        HostFiles.writePublic(settings.fileOf(Setting.AUTHORITY), authority.publicKey());
        Stream.of(Setting.AUTHORITY, Setting.GRANT)
                .forEach(file -> settings.add(file, settings.fileOf(file).toString()));
    }

    /**
     * Renews the grant of this host, which is a member, and first creates the authority if the mesh has none. Returns
     * whether the grant has changed.
     */
    public boolean renew(AuthorityDirectory authority, Config config) throws ConfigException, ExitException {
        ThisHost host = ThisHost.read(config);
        if (!authority.exists() && config.grant().isPresent()) {
            throw ExitException.config("this mesh has an authority already, but " + authority.path()
                    + " lacks its key; restore that directory, or use the authority's host");
        }
        if (!authority.exists()) {
            create(authority);
        } else if (config.grant().isEmpty()
                && !authority.read().valid.stream().map(Holder::key).allMatch(host.key()::equals)) {
            throw authority.leftOver();
        }
        try {
            if (host.key().isEmpty()) {
                // A host that was restored from a backup has no node key.
                NodeKeyFile.write(config.stateDir(), config.nodeName(), NodeKeyPair.generate(new SecureRandom()));
                host = ThisHost.read(config);
            }
            String grant;
            try (GrantSession session = GrantSession.open(authority, AgentClient.at(config.location()), config, out)) {
                Holder own = session.granting().renew(wish(host), host.key());
                grant = authority.sign(own.grant(), Optional.of(trusted(config, authority.publicKey())));
                var unused = session.commit();
            }
            return install(config, grant, authority.publicKey());
        } catch (IOException e) {
            throw ExitException.config("cannot write to " + config.stateDir() + ": " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            throw ExitException.config("--grants: " + e.getMessage());
        }
    }

    private static Granting.Wish wish(ThisHost host) {
        return new Granting.Wish(
                host.config().nodeName(),
                host.holder().addresses(),
                host.config().subnets(),
                host.config().lans());
    }

    private void create(AuthorityDirectory authority) throws ExitException {
        try {
            // The agent must be able to enter the parent directory, so that is not created as a private one.
            HostFiles.makeDirectory(authority.path().getParent());
            var unused = authority.create();
        } catch (IOException e) {
            throw ExitException.config("cannot create " + authority.path() + ": " + IoErrors.text(e));
        }
        out.println("created " + authority.path() + ", which signs the grants; keep a secret backup of it");
    }

    /** Returns the public keys that this host trusts. The {@code offered} keys count only if it has none yet. */
    private static String trusted(Config config, String offered) throws ExitException {
        return config.authority().isPresent()
                ? HostFiles.read(config.authority().get())
                : offered;
    }

    /**
     * Stores a grant for this host's present node key. If the grant has another name, the host gets that name. Returns
     * true if the grant or the name has changed, so that the agent needs a restart.
     *
     * @throws ExitException if the agent could not run with that grant
     */
    public boolean install(Config config, String grant, String offeredSigners) throws ConfigException, ExitException {
        String signers = trusted(config, offeredSigners);
        Authority.Verdict verdict = Authority.parse(signers).verify(GrantToken.parse(grant));
        Grant granted = verdict.grant();
        ThisHost host = ThisHost.read(config);
        if (granted == null) {
            throw unfit(verdict.problem(), host);
        }
        Optional<NodeKeyPair> key = storedKey(config);
        Optional<String> fingerprint = key.map(pair -> pair.key().fingerprint());
        if (key.isEmpty() || !granted.nodeKey().equals(fingerprint)) {
            throw ExitException.config("the new grant is for another node key; if it was meant for this host, "
                    + (key.isPresent()
                                    && (config.grant().isEmpty()
                                            || presentKey(config, signers).equals(fingerprint))
                            ? host.advice().renewal(key.get().key())
                            : host.advice().replacement())
                    + "\nNothing was changed.");
        }
        String problem = host.excess(granted, key.get().key());
        if (!problem.isEmpty()) {
            throw unfit(problem, host);
        }
        Path file = config.grant().orElse(settings.fileOf(Setting.GRANT));
        boolean changed = HostFiles.update(file, grant) || config.grant().isEmpty();
        if (host.key().isEmpty() || !granted.node().equals(config.nodeName())) {
            rename(config, granted.node(), key.get());
            changed = true;
        }
        if (config.authority().isEmpty()) {
            HostFiles.update(settings.fileOf(Setting.AUTHORITY), signers);
        }
        if (config.grant().isEmpty()) {
            SettingsEdit edit =
                    new SettingsEdit(settings.file(), Map.of(Setting.GRANT.key(), List.of(file.toString())));
            var unused = edit.after(Map.of());
            edit.apply();
        }
        if (changed) {
            out.println("this host has a new grant: " + granted);
        }
        if (config.authority().isEmpty()) {
            out.println("When all hosts have a grant, run: onlink set authority=" + settings.fileOf(Setting.AUTHORITY));
        }
        return changed;
    }

    /** Gives this host the name of its new grant, and stores its node key under that name. */
    public void rename(Config config, String name, NodeKeyPair key) throws ConfigException, ExitException {
        try {
            NodeKeyFile.write(config.stateDir(), name, key);
        } catch (IOException e) {
            throw ExitException.config("cannot write to " + config.stateDir() + ": " + IoErrors.text(e));
        }
        SettingsEdit edit = new SettingsEdit(settings.file(), Map.of(Setting.NODE_NAME.key(), List.of(name)));
        var unused = edit.after(Map.of());
        edit.apply();
        out.println("this host now has the name " + name);
    }

    private static ExitException unfit(String problem, ThisHost host) {
        return ExitException.config("the new grant does not fit this host: " + problem + "; "
                + host.advice().renewal() + "\nNothing was changed.");
    }

    private static Optional<NodeKeyPair> storedKey(Config config) throws ExitException {
        try {
            return NodeKeyFile.readAny(config.stateDir());
        } catch (IOException e) {
            throw ExitException.config("cannot read the node key in " + config.stateDir() + ": " + IoErrors.text(e));
        }
    }

    /** Returns the fingerprint of the node key that this host's present grant names. */
    private static Optional<String> presentKey(Config config, String signers) {
        try {
            GrantToken token = GrantToken.parse(HostFiles.read(config.grant().orElseThrow()));
            Grant present = Authority.parse(signers).verify(token).grant();
            return present == null ? Optional.empty() : present.nodeKey();
        } catch (ExitException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }
}
