package io.onlink.feature.rotation.command;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.command.call.Interruption;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.KeyJob;
import io.onlink.command.system.HostKeys;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.SettingsLock;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.AtomicFiles;
import io.onlink.core.status.JobLines;
import io.onlink.core.status.Problem;
import io.onlink.feature.grants.command.GrantSession;
import io.onlink.feature.grants.command.Granting;
import io.onlink.feature.grants.command.Holder;
import io.onlink.feature.grants.command.token.Tokens;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@code onlink key} and {@code remove}. The agent does the work; this process asks the
 * operator and signs for the authority.
 */
public final class KeyCommands {
    private final Invocation call;
    private final SignedJobs jobs;

    private KeyCommands(Invocation call) throws ConfigException, ExitException {
        this.call = call;
        this.jobs = new SignedJobs(call);
    }

    public static int list(Invocation call) throws ConfigException, ExitException {
        var unused = new SignedJobs(call).run(KeyJob.list(call.wantsJson()));
        return call.written(0);
    }

    public static int rotate(Invocation call) throws ConfigException, ExitException {
        KeyCommands commands = new KeyCommands(call);
        commands.carryOut(commands.plan(KeyJob.planRotation(call.has(RotationCommands.FORCE), commands.jobs.signs())));
        return call.written(0);
    }

    public static int remove(Invocation call) throws ConfigException, ExitException {
        if (Holder.isGroup(call.value(RotationCommands.MEMBER, ""))) {
            new KeyCommands(call).removeGroup(call.value(RotationCommands.MEMBER, ""));
            return call.written(0);
        }
        NodeName name;
        try {
            name = new NodeName(call.value(RotationCommands.MEMBER, ""));
        } catch (IllegalArgumentException e) {
            throw ExitException.config("remove: give the name of a host; " + e.getMessage());
        }
        boolean keepKey = call.has(RotationCommands.KEEP_KEY);
        boolean force = call.has(RotationCommands.FORCE);
        boolean yes = call.has(Options.YES);
        KeyCommands commands = new KeyCommands(call);
        commands.revokeListed(name, keepKey);
        String approval = commands.jobs.approve(commands.jobs.run(KeyJob.planRemoval(name, commands.jobs.signs())));
        KeyJob.Result removal;
        try {
            removal = commands.plan(KeyJob.remove(name, keepKey, force, approval));
        } finally {
            if (!keepKey) {
                new Tokens(call, commands.jobs.agent).warnOfThief(name.text());
            }
        }
        if (removal.statement().isPresent()) {
            if (!yes && !commands.jobs.confirm("Give the new key to the hosts in the table?")) {
                throw new ExitException(
                        1,
                        name
                                + " still has the mesh key; to change it, run the command again and confirm,"
                                + " or add --yes");
            }
            commands.carryOut(removal);
        }
        return call.written(0);
    }

    /**
     * Revokes each node key that the authority has listed for the name. The agents alone could not do this, because
     * none of them knows the key of an unused invitation.
     */
    private void revokeListed(NodeName name, boolean keepKey) throws ConfigException, ExitException {
        if (jobs.directory.isEmpty() || !jobs.directory.get().keepsList()) {
            return;
        }
        try (GrantSession session = session()) {
            if (keepKey) {
                session.granting().remove(name.text());
                session.granting().requireRoomForRemovals(1);
            } else {
                session.granting().expel(name.text());
            }
            session.commit().stream()
                    .filter(grant -> !grant.name().equals(name.text()))
                    .forEach(grant -> call.out().println("Revoked " + grant.name() + ", another name of that host."));
        } catch (IllegalArgumentException e) {
            throw refusal(e);
        }
    }

    /**
     * Removes the join tokens and hosts of a group. The authority does not list the grants of these hosts, so only a
     * new mesh key frees the group's pool of subnets.
     */
    private void removeGroup(String group) throws ConfigException, ExitException {
        if (jobs.directory.isEmpty()) {
            throw ExitException.config("remove: only the authority's host of a mesh with grants knows groups. Without"
                    + " grants, end the hosts, and run: onlink token revoke " + Problem.word(group));
        }
        try (GrantSession session = session()) {
            session.requireWritable();
            session.requireMembers();
            Granting granting = session.granting();
            if (!granting.knows(group) && granting.isOutdated(group)) {
                new Tokens(call, jobs.agent).revokeAll(group);
                call.out().println("The pool of " + group + " is free already.");
                return;
            } else if (!granting.knows(group)) {
                throw new ExitException(
                        1,
                        "the authority has no pool for a group " + Problem.word(group) + "; see 'onlink token list'");
            }
            List<Holder> hosts = granting.hostsOf(group);
            granting.requireRoomForRemovals(hosts.size());
            new Tokens(call, jobs.agent).revokeAll(group);
            for (Holder host : hosts) {
                String statement = jobs.run(KeyJob.planRemoval(new NodeName(host.name()), true))
                        .statement()
                        .orElseThrow();
                session.revoke(KnownNode.parse(statement.substring("remove ".length())));
                call.out().println("Removed " + host.name() + ".");
            }
            granting.remove(group);
            var unused = session.commit();
        } catch (IllegalArgumentException e) {
            throw refusal(e);
        }
        String pending = "the pool of " + group + " stays taken until 'onlink key rotate" + jobs.authorityOption()
                + "' changes the mesh key";
        if (call.has(RotationCommands.KEEP_KEY)) {
            call.out().println("note: " + pending);
            return;
        }
        KeyJob.Result plan = plan(KeyJob.planRotation(call.has(RotationCommands.FORCE), true));
        if (!call.has(Options.YES) && !jobs.confirm("Change the mesh key, which frees the pool of " + group + "?")) {
            throw new ExitException(1, pending);
        }
        carryOut(plan);
        try (GrantSession session = session()) {
            if (session.granting().knows(group)) {
                throw new ExitException(1, "a host of " + group + " has joined meanwhile; run the command again");
            }
        }
        call.out().println("The pool of " + group + " is free.");
    }

    private GrantSession session() throws ConfigException, ExitException {
        return GrantSession.open(
                jobs.directory.orElseThrow(), jobs.agent, call.streams().err());
    }

    private static ExitException refusal(IllegalArgumentException cause) {
        return new ExitException(1, String.valueOf(cause.getMessage()));
    }

    /** Runs a job that plans a rotation. If gone hosts block it, the user at a terminal may forget them and go on. */
    private KeyJob.Result plan(KeyJob request) throws ExitException {
        KeyJob.Result job = jobs.attempt(request);
        if (job.statement().equals(Optional.of(JobLines.HOSTS_ARE_GONE))
                && call.streams().terminal()
                && !call.has(Options.YES)) {
            KeyJob.Result listed = jobs.run(KeyJob.planForgetting(List.of(), jobs.signs()));
            if (listed.statement().isPresent() && jobs.confirm("Forget these hosts, and go on without them?")) {
                var unused = jobs.run(KeyJob.forget(listed.id(), jobs.approve(listed)));
                return jobs.run(request);
            }
        }
        return job.orThrow();
    }

    public static int save(Invocation call) throws ConfigException, ExitException {
        Config config = call.config();
        if (config.insecure()) {
            throw ExitException.config("this mesh has no key, because 'insecure' is set");
        }
        if (new HostSettings(call).isGiven(Setting.STATE_DIR) && !Files.isDirectory(config.stateDir())) {
            throw ExitException.config("--state-dir: " + config.stateDir() + " is no directory; give the agent's");
        }
        call.out().println(saveKeys(config, call.streams().err()));
        return call.written(0);
    }

    /** Writes the keys in use to the key file, and returns what to print. systemd may be doing the same. */
    private static String saveKeys(Config config, PrintStream err) throws ExitException {
        Path file = config.keyFile();
        HostKeys keys = HostKeys.read(file, config.stateDir());
        if (keys.current().keys().equals(keys.file().keys())) {
            return file + " has the mesh keys " + keys.current() + " already";
        }
        SettingsLock lock = SettingsLock.take(file, SettingsLock.PATIENCE, err);
        try (lock) {
            Keyring current = HostKeys.read(file, config.stateDir()).current();
            AtomicFiles.edit(file, current.text().getBytes(StandardCharsets.US_ASCII));
            return "wrote the mesh keys " + current + " to " + file;
        } catch (IOException e) {
            throw ExitException.config("cannot write " + file + ": " + IoErrors.text(e));
        }
    }

    /** Saves the keys also after a rotation that has failed, because the hosts may use the new key already. */
    private void rotateAndSave(KeyJob.Result plan) throws ExitException {
        try {
            var unused = jobs.run(KeyJob.rotate(plan.id(), jobs.approve(plan)));
        } finally {
            try {
                List<String> flags = AgentLookup.flags(call);
                Config config = new ConfigReader().readWithAnySubnet(flags, call.environment());
                var unused = saveKeys(config, call.streams().err());
            } catch (ConfigException | ExitException e) {
                call.streams().err().println("onlink: warning: the key file still has the old key: " + e.getMessage());
            }
        }
    }

    /** Changes the mesh key. The authority then frees the names and subnets of the hosts that have not got the key. */
    private void carryOut(KeyJob.Result plan) throws ExitException {
        GrantSession session = null;
        try {
            session = jobs.directory.isPresent() && jobs.directory.get().keepsList() ? session() : null;
        } catch (ConfigException | ExitException e) {
            warnOfList(e);
        }
        Interruption interruption = new Interruption(call.streams().err());
        try (GrantSession locked = session;
                interruption) {
            List<Holder> unusedBefore =
                    locked == null ? List.of() : locked.granting().unused();
            rotateAndSave(plan);
            if (locked != null) {
                free(locked, unusedBefore);
            }
        }
    }

    private void free(GrantSession session, List<Holder> unusedBefore) {
        try {
            session.requireMembers();
            session.refresh();
            session.granting().meshKeyChanged(unusedBefore);
            var unused = session.commit();
        } catch (ExitException e) {
            warnOfList(e);
        }
    }

    /** Warns of a fault in the authority's list of grants. Such a fault must not stop a change of the mesh key. */
    private void warnOfList(Exception cause) {
        call.streams().err().println("onlink: warning: this change of the key frees no grant: " + cause.getMessage());
    }
}
