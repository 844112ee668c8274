package io.onlink.feature.grants.command.token;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.InputText;
import io.onlink.base.config.Seed;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Prefix;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Streams;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.system.HostSettings;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import io.onlink.feature.grants.GrantReport;
import io.onlink.feature.grants.TokenSummary;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantSession;
import io.onlink.feature.grants.command.Holder;
import io.onlink.feature.grants.command.ThisHost;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Makes this host accept a join token, for {@code onlink token create} and {@code onlink token add}. */
public final class TokenSetup {
    private static final int MAX_USER_DATA_BYTES = 1 << 20;
    private static final int MAX_GROUP_LENGTH = NodeName.MAX_LENGTH - GrantReport.RANDOM_END;

    private final Invocation call;
    private final PrintStream err;
    private final AgentClient agent;
    private final Path settingsFile;
    private final Config config;
    private final AuthorizedKeys keys;

    private TokenSetup(Invocation call) throws ConfigException, ExitException {
        if (call.isInImage()) {
            throw ExitException.config("a container cannot change the keys of sshd; use a member with the package");
        }
        HostSettings settings = new HostSettings(call);
        settings.checkPermission();
        this.call = call;
        this.err = call.streams().err();
        this.agent = AgentLookup.exact(call);
        this.settingsFile = settings.file();
        this.keys = AuthorizedKeys.ofThisUser(err);
        this.config = agent.settings()
                .orElseThrow(() -> ExitException.unavailable("no agent runs on this host; see 'onlink status'"))
                .config(settingsFile);
        if (config.ephemeral()) {
            throw ExitException.config("this host is short-lived, and a token ends with its host; use a lasting host");
        }
    }

    /** Runs {@code onlink token create}, which authorizes a new SSH key and prints the user data for new hosts. */
    public static int create(Invocation call) throws ConfigException, ExitException {
        String group = call.value(Options.GROUP, "");
        if (!Holder.isGroup(group) || !group.matches("\\w.{1," + MAX_GROUP_LENGTH + "}")) {
            throw ExitException.config("give a group, in quotes: onlink token create 'web-*'. A group is the start of a"
                    + " host name, with up to " + MAX_GROUP_LENGTH + " characters, followed by *");
        }
        Optional<Instant> expiry = expiry(call.value(Options.EXPIRES, "365"));
        try {
            return new TokenSetup(call).create(group, expiry);
        } catch (IllegalArgumentException e) {
            throw ExitException.config(String.valueOf(e.getMessage()));
        }
    }

    private static Optional<Instant> expiry(String text) throws ExitException {
        if (text.equalsIgnoreCase("never")) {
            return Optional.empty();
        }
        if (!text.matches("[1-9][0-9]{0,3}d?")) {
            throw ExitException.config(
                    "--expires: '" + Problem.printable(text) + "' is not a number of days from 1 to 9999, or never");
        }
        int days = Integer.parseInt(text.replace("d", ""));
        return Optional.of(Instant.now().truncatedTo(ChronoUnit.SECONDS).plus(days, ChronoUnit.DAYS));
    }

    private int create(String group, Optional<Instant> expiry) throws ConfigException, ExitException {
        List<Prefix> pool = InputText.values(String.join(",", call.values(Options.POOL))).stream()
                .map(Prefix::parse)
                .toList();
        boolean grants = config.authority().isPresent();
        Optional<AuthorityDirectory> authority = AuthorityDirectory.find(call, Options.APPROVER);
        if (grants && authority.isEmpty()) {
            throw ExitException.config("in a mesh with grants, only the authority's host can invite; run this there");
        }
        if (!grants && !pool.isEmpty()) {
            throw ExitException.config("--subnet: a group has a pool only in a mesh with grants; leave the flag out");
        }
        String command = forcedCommand(grants ? " " + Problem.word(group) : "");
        if (grants && !call.values(Options.APPROVER).isEmpty()) {
            command += " --authority " + plain(authority.get().path());
        }
        UserData.Inviter inviter = thisInviter();
        if (grants) {
            reservePool(authority.get(), group, pool);
        }
        try (TemporaryKey key = TemporaryKey.generate()) {
            TokenSummary token = new TokenSummary(key.publicKey().id(), group, expiry);
            return accept(UserData.create(token, key.publicKey(), key.privateKey(), inviter), inviter, command);
        }
    }

    /** Reserves the group's pool in advance, so that a lack of room fails this command, and not a later join. */
    private void reservePool(AuthorityDirectory authority, String group, List<Prefix> given)
            throws ConfigException, ExitException {
        var unusedKey = authority.usableKey();
        try (GrantSession session = GrantSession.open(authority, agent, err)) {
            session.requireWritable();
            session.requireMembers();
            Holder pool = session.granting().choosePool(group, given);
            var unused = session.commit();
            err.println("the hosts of " + group + " get their subnets from " + Prefix.joined(pool.prefixes()));
        }
    }

    /** Runs {@code onlink token add}, which makes this host accept a token that another member has created. */
    public static int add(Invocation call) throws ConfigException, ExitException {
        TokenSetup setup = new TokenSetup(call);
        if (setup.config.authority().isPresent()) {
            throw ExitException.config("in a mesh with grants, only the authority's host can invite, so a token has no"
                    + " second inviter");
        }
        UserData data = setup.readUserData();
        if (data.token().hasExpired(Instant.now())) {
            throw ExitException.config(data.token().title() + " has expired; create a new one");
        }
        List<String> inviters = data.inviterNames();
        boolean sameMesh = inviters.contains(setup.config.nodeName())
                || setup.agent.liveStatus().peers().stream()
                        .anyMatch(peer -> inviters.contains(peer.name().text()));
        if (!sameMesh && !call.has(Options.UNCHECKED)) {
            throw ExitException.config("the token may be for another mesh, because this host has no peer called "
                    + Problem.some(inviters) + "; if it is for this mesh, add --force");
        }
        String command = setup.forcedCommand("");
        UserData.Inviter inviter = setup.thisInviter();
        return setup.accept(data.with(inviter), inviter, command);
    }

    private UserData readUserData() throws ExitException {
        try {
            byte[] bytes =
                    Streams.isTerminal(0) ? new byte[0] : call.streams().in().readNBytes(MAX_USER_DATA_BYTES + 1);
            if (bytes.length > MAX_USER_DATA_BYTES) {
                throw ExitException.config("the user data is longer than 1 MiB; give the output of 'token create'");
            }
            return UserData.read(bytes);
        } catch (IOException e) {
            throw ExitException.config("cannot read the user data: " + IoErrors.text(e));
        }
    }

    private String forcedCommand(String arguments) throws ExitException {
        String command = "onlink invite" + arguments;
        if (!settingsFile.equals(ConfigReader.DEFAULT_FILE)) {
            command += " --config " + plain(settingsFile);
        }
        if (!agent.location().isDefault()) {
            command += " --run-dir " + plain(agent.location().runDir());
        }
        return command;
    }

    /** Returns the absolute path, and fails if it needs quotes: both sshd and a shell parse the forced command. */
    private static String plain(Path path) throws ExitException {
        String text = path.toAbsolutePath().normalize().toString();
        if (!Problem.word(text).equals(text)) {
            throw ExitException.config("the command of a token cannot name " + Problem.printable(text)
                    + "; use a path with only letters, digits and the characters . _ - /");
        }
        return text;
    }

    /** Returns the address, port and host key for new hosts. Fails if a trial login fails, unless with --force. */
    private UserData.Inviter thisInviter() throws ExitException {
        String nodeIp = ThisHost.read(config).nodeIp().toString();
        String given = call.value(Options.INVITER_AT, nodeIp);
        Seed target;
        try {
            target = Seed.parse(given);
        } catch (IllegalArgumentException e) {
            throw ExitException.config("--address: " + e.getMessage());
        }
        SshServer server = SshServer.read();
        if (server.hostKeys().isEmpty()) {
            throw ExitException.unavailable("this host has no SSH host key; install and start the server of OpenSSH");
        }
        SshKey hostKey = server.hostKeys().get(0);
        boolean own = SshServer.isOwnAddress(target.host());
        String local = own ? target.host() : nodeIp;
        int port = given.matches(".*:[0-9]+/?") ? target.port() : server.port(local);
        if (!call.has(Options.UNCHECKED)) {
            Optional<String> failure = new TrialLogin(local, own ? port : server.port(local), hostKey).failure(keys);
            if (failure.isPresent()) {
                throw ExitException.unavailable(failure.get() + "\n" + TrialLogin.ADVICE
                        + ". If sshd listens elsewhere, add --address ADDRESS:PORT. If it refuses only this host's own"
                        + " address, add --force");
            }
        }
        return new UserData.Inviter(config.nodeName(), target.host(), port, hostKey);
    }

    /** Makes a file on standard output private. Any user who reads the user data could get the mesh key. */
    private void protectOutput() {
        Path output = Path.of("/proc/self/fd/1");
        try {
            if (call.out().equals(System.out) && Files.isRegularFile(output)) {
                Files.setPosixFilePermissions(output, PosixFilePermissions.fromString("rw-------"));
            }
        } catch (IOException e) {
            err.println("onlink: warning: cannot keep other users from reading the output: " + IoErrors.text(e));
        }
    }

    /** Prints the user data, and only then authorizes its key, so that a failed output leaves no token behind. */
    private int accept(UserData data, UserData.Inviter inviter, String command) throws ExitException {
        protectOutput();
        call.out().writeBytes(data.text().getBytes(StandardCharsets.UTF_8));
        int status = call.written(0);
        if (status != 0) {
            return status;
        }
        TokenSummary token = data.token();
        String address = SshServer.isOwnAddress(inviter.address()) ? inviter.address() : "-";
        JoinToken.Pin pin =
                new JoinToken.Pin(address, inviter.port(), inviter.hostKey().id());
        if (settingsFile.equals(ConfigReader.DEFAULT_FILE)) {
            keys.noteUndo();
        }
        keys.disable(
                line -> line.contains(" " + data.publicKey() + " " + JoinToken.MARK + " "),
                AuthorizedKeys.EMPTY_COMMENT);
        keys.add(JoinToken.line(data.publicKey(), token, command, pin));
        new Tokens(call, agent).updateSummary();
        err.println(inviter.name() + " accepts " + token.title() + " at " + inviter.address() + ":" + inviter.port()
                + (token.expiry().isEmpty() ? "" : " until " + token.expiryDay()) + "; keep the user data secret");
        return 0;
    }
}
