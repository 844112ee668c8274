package io.onlink.feature.rotation.command;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Interruption;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.KeyJob;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostKeys;
import io.onlink.command.system.HostSettings;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.status.JobLines;
import io.onlink.core.status.Problem;
import io.onlink.feature.grants.AuthorityKey;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantSession;
import io.onlink.feature.grants.command.Granting;
import io.onlink.feature.grants.command.Holder;
import io.onlink.feature.grants.command.token.Tokens;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;

/**
 * Implements {@code onlink key}, {@code remove} and {@code forget}. The agent does the work; this process asks the
 * operator and signs for the authority.
 */
public final class KeyCommands {
    private final Invocation call;
    private final AgentClient agent;
    private final Optional<AuthorityDirectory> directory;
    private final Optional<AuthorityKey> authority;

    private KeyCommands(Invocation call) throws ConfigException, ExitException {
        this.call = call;
        this.agent = AgentLookup.exact(call);
        this.directory = call.command().options().contains(Options.APPROVER)
                ? AuthorityDirectory.find(call, Options.APPROVER)
                : Optional.empty();
        this.authority = directory.isEmpty()
                ? Optional.empty()
                : Optional.of(directory.get().usableKey());
    }

    /** Adds the user's option {@code --authority} to the commands that a message advises. */
    public static String withAuthority(Invocation call, String message) {
        String directory = call.value(Options.APPROVER, "");
        if (directory.isEmpty()) {
            return message;
        }
        return message.replaceAll(
                "'(onlink (forget[^']*|key rotate|remove [^']+))'( on the authority's host)?",
                "'$1 --authority " + Matcher.quoteReplacement(Problem.word(directory)) + "'");
    }

    public static int list(Invocation call) throws ConfigException, ExitException {
        var unused = new KeyCommands(call).run(KeyJob.list(call.wantsJson()));
        return call.written(0);
    }

    public static int rotate(Invocation call) throws ConfigException, ExitException {
        KeyCommands commands = new KeyCommands(call);
        commands.carryOut(commands.plan(KeyJob.planRotation(call.has(RotationCommands.FORCE), commands.signs())));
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
        String approval = commands.approve(commands.run(KeyJob.planRemoval(name, commands.signs())));
        KeyJob.Result removal;
        try {
            removal = commands.plan(KeyJob.remove(name, keepKey, force, approval));
        } finally {
            if (!keepKey) {
                new Tokens(call, commands.agent).warnOfThief(name.text());
            }
        }
        if (removal.statement().isPresent()) {
            if (!yes && !commands.confirm("Give the new key to the hosts in the table?")) {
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
        if (directory.isEmpty() || !directory.get().keepsList()) {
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
        if (directory.isEmpty()) {
            throw ExitException.config("remove: only the authority's host of a mesh with grants knows groups. Without"
                    + " grants, end the hosts, and run: onlink token revoke " + Problem.word(group));
        }
        try (GrantSession session = session()) {
            session.requireWritable();
            session.requireMembers();
            Granting granting = session.granting();
            if (!granting.knows(group) && granting.isOutdated(group)) {
                new Tokens(call, agent).revokeAll(group);
                call.out().println("The pool of " + group + " is free already.");
                return;
            } else if (!granting.knows(group)) {
                throw new ExitException(
                        1,
                        "the authority has no pool for a group " + Problem.word(group) + "; see 'onlink token list'");
            }
            List<Holder> hosts = granting.hostsOf(group);
            granting.requireRoomForRemovals(hosts.size());
            new Tokens(call, agent).revokeAll(group);
            for (Holder host : hosts) {
                String statement = run(KeyJob.planRemoval(new NodeName(host.name()), true))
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
        String pending = withAuthority(
                call, "the pool of " + group + " stays taken until 'onlink key rotate' changes the mesh key");
        if (call.has(RotationCommands.KEEP_KEY)) {
            call.out().println("note: " + pending);
            return;
        }
        KeyJob.Result plan = plan(KeyJob.planRotation(call.has(RotationCommands.FORCE), true));
        if (!call.has(Options.YES) && !confirm("Change the mesh key, which frees the pool of " + group + "?")) {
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
        return GrantSession.open(directory.orElseThrow(), agent, call.streams().err());
    }

    private ExitException refusal(IllegalArgumentException cause) {
        return new ExitException(1, withAuthority(call, String.valueOf(cause.getMessage())));
    }

    public static int forget(Invocation call) throws ConfigException, ExitException {
        boolean yes = call.has(Options.YES);
        List<NodeName> names;
        try {
            names = call.values(RotationCommands.GONE).stream()
                    .map(NodeName::new)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw ExitException.config("forget: give the names of hosts; " + e.getMessage());
        }
        KeyCommands commands = new KeyCommands(call);
        KeyJob.Result listed = commands.run(KeyJob.planForgetting(names, commands.signs()));
        if (listed.statement().isPresent()) {
            if (!yes && !commands.confirm("Forget these hosts?")) {
                throw new ExitException(1, "nothing was changed; to forget these hosts, confirm or add --yes");
            }
            commands.forget(listed);
        }
        return call.written(0);
    }

    private void forget(KeyJob.Result listed) throws ExitException {
        var unused = run(KeyJob.forget(listed.id(), approve(listed)));
    }

    /** Runs a job that plans a rotation. If gone hosts block it, the user at a terminal may forget them and go on. */
    private KeyJob.Result plan(KeyJob request) throws ExitException {
        KeyJob.Result job = attempt(request);
        if (job.statement().equals(Optional.of(JobLines.HOSTS_ARE_GONE))
                && call.streams().terminal()
                && !call.has(Options.YES)) {
            KeyJob.Result listed = run(KeyJob.planForgetting(List.of(), signs()));
            if (listed.statement().isPresent() && confirm("Forget these hosts, and go on without them?")) {
                forget(listed);
                return run(request);
            }
        }
        return job.orThrow();
    }

    private boolean confirm(String question) {
        return Questions.atTerminal(call.streams(), false).confirm(question);
    }

    public static int save(Invocation call) throws ConfigException, ExitException {
        Config config = call.config();
        if (config.insecure()) {
            throw ExitException.config("this mesh has no key, because 'insecure' is set");
        }
        if (new HostSettings(call).isGiven(Setting.STATE_DIR) && !Files.isDirectory(config.stateDir())) {
            throw ExitException.config("--state-dir: " + config.stateDir() + " is no directory; give the agent's");
        }
        HostKeys keys = HostKeys.read(config.keyFile(), config.stateDir());
        Keyring current = keys.current();
        if (current.keys().equals(keys.file().keys())) {
            call.out().println(config.keyFile() + " has the mesh keys " + current + " already");
        } else {
            HostFiles.writeSecret(config.keyFile(), current.text());
            call.out().println("wrote the mesh keys " + current + " to " + config.keyFile());
        }
        return call.written(0);
    }

    private boolean signs() {
        return authority.isPresent();
    }

    private String approve(KeyJob.Result job) {
        return authority.map(key -> key.approve(job.statement().orElseThrow())).orElse(KnownNode.NONE);
    }

    /** Changes the mesh key. The authority then frees the names and subnets of the hosts that have not got the key. */
    private void carryOut(KeyJob.Result plan) throws ExitException {
        GrantSession session = null;
        try {
            session = directory.isPresent() && directory.get().keepsList() ? session() : null;
        } catch (ConfigException | ExitException e) {
            warnOfList(e);
        }
        Interruption interruption = new Interruption(call.streams().err());
        try (GrantSession locked = session;
                interruption) {
            List<Holder> unusedBefore =
                    locked == null ? List.of() : locked.granting().unused();
            var unused = run(KeyJob.rotate(plan.id(), approve(plan)));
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

    private KeyJob.Result run(KeyJob request) throws ExitException {
        return attempt(request).orThrow();
    }

    /** Runs a job, and prints its output. */
    private KeyJob.Result attempt(KeyJob request) throws ExitException {
        KeyJob.Result result = request.run(agent, line -> {
            call.out().println(withAuthority(call, line));
            call.out().flush();
        });
        return new KeyJob.Result(result.id(), result.statement(), withAuthority(call, result.error()));
    }
}
