package io.onlink.feature.grants.command;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.Answers;
import io.onlink.command.client.KeyJob;
import io.onlink.command.client.LiveStatus;
import io.onlink.command.system.SettingsLock;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A session lets one command at a time change the authority's list. It holds the list's lock, gives the command a
 * {@link Granting} with the present facts of the mesh, and stores the result.
 */
public final class GrantSession implements AutoCloseable {
    private final AuthorityDirectory authority;
    private final AgentClient agent;
    private final PrintStream err;

    /** The lock of the list of grants. It is null if the directory is read-only; the list is then not written. */
    private final @Nullable SettingsLock lock;

    private final GrantList list;
    private MeshFacts mesh;
    private Granting granting;
    private boolean complete;

    private GrantSession(
            AuthorityDirectory authority,
            AgentClient agent,
            @Nullable SettingsLock lock,
            Config config,
            PrintStream err)
            throws ExitException {
        this.authority = authority;
        this.agent = agent;
        this.lock = lock;
        this.err = err;
        this.list = authority.read();
        this.mesh = readMesh(config);
        this.granting = new Granting(mesh, list, authority.option());
        authority.verifier().ifPresent(granting::adoptGrantsInUse);
    }

    /** Opens a session with the running agent's settings. A wait for the lock is reported on {@code err}. */
    public static GrantSession open(AuthorityDirectory authority, AgentClient agent, PrintStream err)
            throws ConfigException, ExitException {
        Answers.Settings settings = agent.settings().orElseThrow(GrantSession::notReady);
        return open(authority, agent, settings.config(Path.of("/dev/null")), err);
    }

    /** Opens a session for a host with these settings. The agent need not be running. */
    static GrantSession open(AuthorityDirectory authority, AgentClient agent, Config config, PrintStream err)
            throws ExitException {
        SettingsLock lock = Files.isWritable(authority.path()) ? authority.lock(err) : null;
        GrantSession session = null;
        try {
            session = new GrantSession(authority, agent, lock, config, err);
            return session;
        } finally {
            if (session == null && lock != null) {
                lock.close();
            }
        }
    }

    private MeshFacts readMesh(Config config) throws ExitException {
        LiveStatus status = agent.liveStatus();
        complete = !status.subnets().isEmpty();
        return MeshFacts.read(ThisHost.read(config, status), status);
    }

    private static ExitException notReady() {
        return ExitException.unavailable("the agent does not know the members yet; see 'onlink status'");
    }

    public Granting granting() {
        return granting;
    }

    Config config() {
        return mesh.config();
    }

    /** Fails unless the agent has joined the mesh. Before that, a member could be mistaken for a retired host. */
    public void requireMembers() throws ExitException {
        if (!complete) {
            throw notReady();
        }
    }

    /** Fails if the list of grants cannot be stored. Otherwise a later command would grant the same subnets. */
    public void requireWritable() throws ExitException {
        if (lock == null) {
            throw new ExitException(
                    ExitException.NOT_WRITTEN,
                    "cannot write the list of grants in " + authority.path()
                            + "; the directory is missing or read-only");
        }
    }

    /** Reads the facts of the mesh again, after a change of the mesh key. */
    public void refresh() throws ExitException {
        mesh = readMesh(mesh.config());
        requireMembers();
        granting = new Granting(mesh, list, authority.option());
    }

    /**
     * Makes the members refuse the revoked grants, and then stores the list. If the command ends between these steps,
     * the list still reserves the names and subnets of those grants, and the command can be repeated. Call this method
     * at most once.
     *
     * @return the revoked grants
     */
    public List<Holder> commit() throws ExitException {
        for (Holder grant : granting.revocations()) {
            Ipv4 address =
                    grant.addresses().isEmpty() ? Ipv4.ANY : grant.addresses().get(0);
            revoke(new KnownNode(new NodeName(grant.name()), address, grant.key(), KnownNode.Granted.OWN_KEY, 0));
        }
        granting.warnings().forEach(warning -> err.println("onlink: warning: " + warning));
        if (lock == null) {
            err.println("onlink: warning: " + authority.path() + " is read-only, so its list of grants stays as it is");
        } else {
            authority.write(list);
        }
        return granting.revocations();
    }

    /** Sends a signed removal through the agent, so that the members refuse the host even if they never knew it. */
    public void revoke(KnownNode node) throws ExitException {
        Removal removal = new Removal(node, authority.usableKey().approve(Removal.statement(node)));
        var unused = KeyJob.revoke(removal).run(agent, line -> {}).orThrow();
    }

    @Override
    public void close() throws ExitException {
        if (lock != null) {
            lock.close();
        }
    }
}
