package io.onlink.cli.admin;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.call.Interruption;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Options;
import io.onlink.cli.call.Questions;
import io.onlink.cli.client.AgentClient;
import io.onlink.cli.client.KeyJob;
import io.onlink.cli.grant.AuthorityDirectory;
import io.onlink.cli.grant.Holder;
import io.onlink.cli.query.AgentLookup;
import io.onlink.cli.system.HostFiles;
import io.onlink.cli.system.HostKeys;
import io.onlink.cli.system.SettingsLock;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.grant.AuthorityKey;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.feature.rotation.protocol.Transcript;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/** {@code onlink key}, {@code remove} and {@code forget}. The agent does the work; this process asks the operator and signs for the authority. */
public final class KeyCommands {
    private static final Duration POLL = Duration.ofMillis(50);

    private final Invocation call;
    private final AgentClient agent;
    private final Optional<AuthorityDirectory> directory;
    private final Optional<AuthorityKey> authority;

    /** A job of the agent that has ended, perhaps with a statement of what is to happen next. */
    private record Job(UUID id, Optional<String> statement, String error) {
        Job orThrow() throws ExitException {
            if (!error.isEmpty()) {
                throw new ExitException(1, error);
            }
            return this;
        }
    }

    private KeyCommands(Invocation call) throws ConfigException, ExitException {
        this.call = call;
        this.agent = AgentLookup.exact(call);
        this.directory = call.command().options().contains(Options.APPROVER)
                ? AuthorityDirectory.find(call, Options.APPROVER)
                : Optional.empty();
        this.authority = directory.isEmpty() ? Optional.empty() : Optional.of(authority(directory.get()));
    }

    private static AuthorityKey authority(AuthorityDirectory directory) throws ExitException {
        try {
            return directory.key();
        } catch (IOException e) {
            throw ExitException.config(
                    "--authority: " + directory.path() + " has no usable authority.key: " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(String.valueOf(e.getMessage()));
        }
    }

    public static int list(Invocation call) throws ConfigException, ExitException {
        var unused = new KeyCommands(call).run(KeyJob.list(call.wantsJson()));
        return call.written(0);
    }

    public static int rotate(Invocation call) throws ConfigException, ExitException {
        KeyCommands commands = new KeyCommands(call);
        commands.carryOut(commands.plan(KeyJob.planRotation(call.has(Options.FORCE), commands.signs())));
        return call.written(0);
    }

    public static int remove(Invocation call) throws ConfigException, ExitException {
        NodeName name;
        try {
            name = new NodeName(call.value(Options.MEMBER, ""));
        } catch (IllegalArgumentException e) {
            throw ExitException.config("remove: give the name of a host; " + e.getMessage());
        }
        boolean keepKey = call.has(Options.KEEP_KEY);
        boolean force = call.has(Options.FORCE);
        boolean yes = call.has(Options.YES);
        KeyCommands commands = new KeyCommands(call);
        commands.revokeListed(name);
        String approval = commands.approve(commands.run(KeyJob.planRemoval(name, commands.signs())));
        Job removal = commands.plan(KeyJob.remove(name, keepKey, force, approval));
        if (removal.statement.isPresent()) {
            if (!yes && !commands.confirm("Give the new key to the hosts in the table?")) {
                throw new ExitException(
                        1,
                        name
                                + " still has the mesh key; to change it, run the command again and confirm, or add --yes");
            }
            commands.carryOut(removal);
        }
        return call.written(0);
    }

    /** Revokes each node key that the authority has listed for the name. No agent knows the key of an unused invitation. */
    private void revokeListed(NodeName name) throws ExitException {
        if (directory.isEmpty()
                || directory.get().list().stream().noneMatch(one -> one.name().equals(name.text()))) {
            return;
        }
        SettingsLock lock = directory.get().lock(call.streams().err());
        try (lock) {
            for (Holder one : directory.get().list()) {
                if (one.name().equals(name.text())) {
                    KnownNode node = new KnownNode(
                            name,
                            one.addresses().stream().findFirst().orElse(Ipv4.ANY),
                            one.key(),
                            KnownNode.Granted.OWN_KEY,
                            0);
                    var unused = run(KeyJob.revoke(
                            new Removal(node, authority.orElseThrow().approve(Removal.statement(node)))));
                }
            }
            directory.get().free(name.text());
        }
    }

    public static int forget(Invocation call) throws ConfigException, ExitException {
        boolean yes = call.has(Options.YES);
        KeyCommands commands = new KeyCommands(call);
        Job listed = commands.run(KeyJob.planForgetting(commands.signs()));
        if (listed.statement.isPresent()) {
            if (!yes && !commands.confirm("Forget these hosts?")) {
                throw new ExitException(1, "nothing was changed; to forget these hosts, confirm or add --yes");
            }
            commands.forget(listed);
        }
        return call.written(0);
    }

    private void forget(Job listed) throws ExitException {
        var unused = run(KeyJob.forget(listed.id, approve(listed)));
    }

    /** Runs a job that plans a rotation. If hosts that are gone stop it, the person at the terminal can go on without them. */
    private Job plan(KeyJob request) throws ExitException {
        Job job = attempt(request);
        if (job.statement.equals(Optional.of(Transcript.HOSTS_ARE_GONE))
                && call.streams().terminal()
                && !call.has(Options.YES)) {
            Job listed = run(KeyJob.planForgetting(signs()));
            if (listed.statement.isPresent() && confirm("Forget these hosts, and go on without them?")) {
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

    private String approve(Job job) {
        return authority.map(key -> key.approve(job.statement.orElseThrow())).orElse(KnownNode.NONE);
    }

    private void carryOut(Job plan) throws ExitException {
        Interruption interruption = new Interruption(call.streams().err());
        try (interruption) {
            var unused = run(KeyJob.rotate(plan.id, approve(plan)));
        }
    }

    private Job run(KeyJob request) throws ExitException {
        return attempt(request).orThrow();
    }

    /** Starts a job, and prints its output until it ends. */
    private Job attempt(KeyJob request) throws ExitException {
        UUID id = agent.start(request);
        List<String> errors = new ArrayList<>();
        Optional<String> statement = Optional.empty();
        int position = 0;
        KeyJob.News news;
        do {
            LockSupport.parkNanos(POLL.toNanos());
            news = agent.news(request, id, position);
            position += news.lines();
            errors.addAll(news.errors());
            statement = statement.or(news::statement);
            news.output().forEach(call.out()::println);
            call.out().flush();
        } while (!news.ended());
        return new Job(id, statement, String.join("\n", errors));
    }
}
