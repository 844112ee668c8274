package io.onlink.cli.grant;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.cli.client.AgentClient;
import io.onlink.cli.system.HostFiles;
import io.onlink.cli.system.HostSettings;
import io.onlink.cli.system.SettingsEdit;
import io.onlink.cli.system.SettingsLock;
import io.onlink.core.mesh.grant.Authority;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.feature.address.GrantReport;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives this host its grant: from its own authority for {@code onlink init --grants}, or from a renewal for {@code onlink join}. */
public record OwnGrant(HostSettings settings, PrintStream out) {
    /** Creates the authority of a new mesh and this host's node key, and adds the settings for both. */
    public void found(AuthorityDirectory authority, Config config) throws ExitException {
        ThisHost host = ThisHost.read(config);
        NodeKeyPair key = NodeKeyPair.generate(new SecureRandom());
        try {
            Holder own = new Granting(config, List.of(), List.of(), List.of()).newHost(wish(host), key.key());
            Grant grant = own.grant();
            NodeKeyFile.write(config.stateDir(), config.nodeName(), key);
            create(authority);
            authority.add(own);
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

    /** For a member: creates the authority if the mesh has none, and renews this host's grant. Returns whether that has changed. */
    public boolean renew(AuthorityDirectory authority, Config config) throws ConfigException, ExitException {
        ThisHost host = ThisHost.read(config);
        if (!authority.exists() && config.grant().isPresent()) {
            throw ExitException.config("this mesh has an authority already, but " + authority.path()
                    + " lacks its key; restore that directory, or use the authority's host");
        }
        if (!authority.exists()) {
            create(authority);
        } else if (config.grant().isEmpty()
                && !authority.list().stream().map(Holder::key).allMatch(host.key()::equals)) {
            throw authority.leftOver();
        }
        SettingsLock lock = authority.lock(out);
        try (lock) {
            if (host.key().isEmpty()) {
                // A restored backup has no node key.
                NodeKeyFile.write(config.stateDir(), config.nodeName(), NodeKeyPair.generate(new SecureRandom()));
                host = ThisHost.read(config);
            }
            Holder own = host.granting(AgentClient.at(config.location()).liveStatus(), authority.list())
                    .renew(wish(host), host.key());
            String grant = authority.sign(own.grant(), Optional.of(trusted(config, authority.publicKey())));
            authority.add(own);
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
            // The agent must be able to enter the parent.
            HostFiles.makeDirectory(authority.path().getParent());
            var unused = authority.create();
        } catch (IOException e) {
            throw ExitException.config("cannot create " + authority.path() + ": " + IoErrors.text(e));
        }
        out.println("created " + authority.path() + ", which signs the grants; keep a secret backup of it");
    }

    /** A host that has an authority never takes another one from an invitation. */
    private static String trusted(Config config, String offered) throws ExitException {
        return config.authority().isPresent()
                ? HostFiles.read(config.authority().get())
                : offered;
    }

    /**
     * Stores a grant for this host's present node key. The agent needs a restart if it returns true.
     *
     * @throws ExitException if the agent could not run with that grant
     */
    public boolean install(Config config, String grant, String offeredSigners) throws ConfigException, ExitException {
        String signers = trusted(config, offeredSigners);
        Authority.Verdict verdict = Authority.parse(signers).verify(GrantToken.parse(grant));
        Grant granted = verdict.grant();
        ThisHost host = ThisHost.read(config);
        String problem = granted == null ? verdict.problem() : host.excess(granted);
        if (granted != null && !granted.nodeKey().equals(host.key().map(NodeKey::fingerprint))) {
            throw ExitException.config(
                    "the new grant is for another node key. If this host has lost its key, run 'onlink remove "
                            + config.nodeName()
                            + "' on the authority's host, and invite without --renew\nNothing was changed.");
        } else if (!problem.isEmpty()) {
            throw ExitException.config("the new grant does not fit this host: " + problem + "; "
                    + GrantReport.renewal(config, host.nodeIp(), host.publicIp()) + "\nNothing was changed.");
        }
        Path file = config.grant().orElse(settings.fileOf(Setting.GRANT));
        boolean changed = HostFiles.update(file, grant) || config.grant().isEmpty();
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
}
