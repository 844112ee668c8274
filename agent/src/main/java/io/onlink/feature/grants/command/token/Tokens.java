package io.onlink.feature.grants.command.token;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Json;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.Answers;
import io.onlink.command.system.HostSettings;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import io.onlink.extension.PageText;
import io.onlink.feature.grants.TokenSummary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lists and revokes this host's join tokens. It ignores tokens whose command names another settings file. */
public final class Tokens {
    /** The advice for ending root's SSH connections. From OpenSSH 9.8 on, their processes are "sshd-session". */
    private static final String END_CONNECTIONS =
            "To end all SSH connections of root, also your own, run: pkill -f '^sshd(-session)?: root\\b'";

    private final Invocation call;
    private final AgentClient agent;
    private final HostSettings settings;
    private final AuthorizedKeys keys;
    private final Instant now = Instant.now();

    public Tokens(Invocation call, AgentClient agent) throws ExitException {
        this.call = call;
        this.agent = agent;
        this.settings = new HostSettings(call);
        this.keys = AuthorizedKeys.ofThisUser(call.streams().err());
    }

    /** Runs {@code onlink token list}, which checks this host's tokens and names those of the other members. */
    public static int list(Invocation call) throws ConfigException, ExitException {
        Tokens tokens = new Tokens(call, AgentLookup.find(call));
        tokens.settings.checkPermission();
        tokens.updateSummary();
        Config config = new ConfigReader().readWithAnySubnet(call.flags(), call.environment());
        List<List<String>> rows = new ArrayList<>(List.of(List.of("ID", "GROUP", "EXPIRES", "STATE")));
        List<Map<String, Object>> objects = new ArrayList<>();
        TokenCheck check = new TokenCheck(config, tokens.keys, tokens.now);
        for (JoinToken token : tokens.all()) {
            TokenSummary one = token.summary();
            Optional<TokenCheck.Fault> fault = check.fault(token);
            String problem = fault.map(found -> found.note().text()).orElse("");
            String state = fault.map(TokenCheck.Fault::state).orElse(token.pin().isPresent() ? "ok" : "unchecked");
            rows.add(List.of(one.id(), one.group(), one.expiryDay(), state));
            String expires = one.expiry().map(Instant::toString).orElse("");
            objects.add(Json.object(
                    "id", one.id(), "group", one.group(), "expires", expires, "problem", problem, "state", state));
        }
        if (call.wantsJson()) {
            call.out().print(Json.lines(objects));
        } else {
            call.out().print(objects.isEmpty() ? "This host accepts no join token.\n" : PageText.table(rows));
            reported(tokens.askOthers()).forEach(one -> call.out().println(one.fact()));
        }
        return call.written(0);
    }

    /** Runs {@code onlink token revoke}. The command needs no running agent. */
    public static int revoke(Invocation call) throws ConfigException, ExitException {
        String word = call.value(Options.TOKEN, "");
        if (word.isEmpty()) {
            throw ExitException.config("give the ID or the group of a token; 'onlink token list' shows both");
        }
        Tokens tokens = new Tokens(call, AgentLookup.find(call));
        tokens.settings.checkPermission();
        boolean found = tokens.revokeAll(word);
        reported(tokens.askOthers()).stream()
                .filter(one -> one.id.isEmpty() || one.id.equalsIgnoreCase(word) || one.group.equals(word))
                .forEach(one -> call.out().println("warning: " + one.withAdvice()));
        if (!found) {
            throw new ExitException(
                    1, "this host accepts no token " + Problem.printable(word) + "; see 'onlink token list'");
        }
        call.out()
                .println("Hosts that have joined stay. If the user data has leaked, look for strangers in"
                        + " 'onlink members', and run: onlink key rotate");
        return call.written(0);
    }

    /** Revokes the tokens with this ID or group, and prints a line for each. Returns false if none ever existed. */
    public boolean revokeAll(String word) throws ExitException {
        List<JoinToken> chosen =
                all().stream().filter(one -> one.isCalled(word)).distinct().toList();
        for (JoinToken token : chosen) {
            keys.disable(line -> JoinToken.parse(line).equals(Optional.of(token)), token.revocation());
            call.out().println("Revoked " + token.summary().title() + ".");
        }
        updateSummary();
        List<String> lines = keys.lines();
        for (JoinToken token : chosen) {
            TokenSummary one = token.summary();
            if (TokenGate.admits(
                    lines, token.passesId() ? one.id() : "", token.asksForGroup() ? one.group() : "", now)) {
                call.out()
                        .println("warning: an SSH connection that is still open with " + one.title()
                                + " can fetch invitations, also after a change of the mesh key. " + END_CONNECTIONS);
            }
        }
        if (chosen.isEmpty() && lines.stream().anyMatch(line -> JoinToken.isRevocationOf(line, word))) {
            call.out().println("This host has already revoked " + word + ".");
            return true;
        }
        return !chosen.isEmpty();
    }

    private List<JoinToken> all() throws ExitException {
        return keys.lines().stream()
                .flatMap(line -> JoinToken.parse(line).stream())
                .filter(token ->
                        token.settingsFile().normalize().equals(settings.file().normalize()))
                .toList();
    }

    /**
     * Copies a summary of the tokens to the agent's state file {@code tokens}, if this user may write there. People can
     * edit {@code authorized_keys} by hand, so the summary can be stale.
     */
    public void updateSummary() {
        Path state = agent.location().stateDir();
        try {
            // A container sees its host's state directory but not authorized_keys, so it must not write the summary.
            if (Files.isWritable(state) && !call.isInImage()) {
                TokenSummary.file(state)
                        .keep(all().stream().map(JoinToken::summary).toList());
            }
        } catch (ExitException unreadable) {
            // The last summary stays, and 'onlink doctor' names the error.
        }
    }

    /** Returns a note for each token that does not work, or that expires soon. */
    public List<Problem> problems(Config config) {
        updateSummary();
        List<Problem> problems = new ArrayList<>();
        TokenCheck check = new TokenCheck(config, keys, now);
        try {
            for (JoinToken token : all()) {
                Optional<Problem> fault = check.fault(token).map(TokenCheck.Fault::note);
                (fault.isPresent() ? fault : token.summary().expiryNote(now)).ifPresent(problems::add);
            }
        } catch (ExitException e) {
            problems.add(Code.UNJUDGED.note("join tokens: " + e.text()));
        }
        return problems;
    }

    /** Returns a line for each unexpired token of this host, with the command that revokes it. */
    public List<String> usableHere() {
        try {
            return all().stream()
                    .map(JoinToken::summary)
                    .filter(token -> !token.hasExpired(now))
                    .map(token -> "this host accepts " + token.title() + "; to revoke it: " + token.revocation())
                    .toList();
        } catch (ExitException e) {
            return List.of("this host may accept join tokens: " + e.text());
        }
    }

    /** Warns, before a reset, that a token's open SSH connection could fetch invitations to the next mesh. */
    public void warnOfConnections() {
        try {
            if (all().stream().anyMatch(token -> !token.passesId())) {
                call.out()
                        .println("warning: an SSH connection that is still open with a join token could fetch"
                                + " invitations to this host's next mesh. " + END_CONNECTIONS);
            }
        } catch (ExitException unreadable) {
            // The caller reports this error through usableHere().
        }
    }

    /** Warns of the join tokens and open SSH connections with which a removed host could fetch the next mesh key. */
    public void warnOfThief(String removed) {
        List<String> lines = new ArrayList<>(usableHere());
        // Members that do not answer are left out, because they do not get the new mesh key either.
        reported(agent.otherHosts().orElse(List.of())).stream()
                .filter(one -> !one.host.equals(removed))
                .forEach(one -> lines.add(one.withAdvice()));
        if (!lines.isEmpty()) {
            call.out()
                    .println("warning: if " + removed + " had the user data of a join token, a thief can fetch any"
                            + " new mesh key. Revoke that token. If the key changes before that, run"
                            + " 'onlink key rotate' afterwards.");
            lines.forEach(line -> call.out().println("  " + line));
        }
        call.out()
                .println("note: an open SSH connection outlasts its key. If a thief of " + removed + " could log in to"
                        + " a member, also with a join token, end the connections there before the key changes. "
                        + END_CONNECTIONS);
    }

    /** A join token that another member reports. An empty ID stands for tokens that did not fit into its report. */
    private record Reported(String host, String id, String group) {
        String fact() {
            return host + " accepts "
                    + (id.isEmpty() ? "further join tokens" : new TokenSummary(id, group, Optional.empty()).title());
        }

        String withAdvice() {
            return fact() + "; run on " + host + ": onlink token " + (id.isEmpty() ? "list" : "revoke " + id);
        }
    }

    /** Returns the reports of the other members, and warns of the members that have sent none. */
    private List<Answers.OtherHost> askOthers() {
        Optional<List<Answers.OtherHost>> others = agent.otherHosts();
        List<NodeName> unknown = others.orElse(List.of()).stream()
                .filter(host -> host.address().isEmpty())
                .map(Answers.OtherHost::name)
                .toList();
        if (others.isEmpty() || !unknown.isEmpty()) {
            String hosts = others.isEmpty() ? "the other members" : Problem.some(unknown);
            call.out().println("warning: cannot ask " + hosts + " for tokens; run 'onlink token list' there");
        }
        return others.orElse(List.of());
    }

    /** Returns the tokens in these reports. A malformed entry gets an empty ID, as IDs go into printed commands. */
    private static List<Reported> reported(List<Answers.OtherHost> others) {
        List<Reported> reported = new ArrayList<>();
        for (Answers.OtherHost host : others) {
            for (String list : host.settings().getOrDefault(Report.TOKENS, List.of())) {
                for (String entry : list.split(",", -1)) {
                    reported.add(
                            entry.matches("[0-9a-f]{8} (-|[\\w.-]+\\*)")
                                    ? new Reported(host.name().text(), entry.substring(0, 8), entry.substring(9))
                                    : new Reported(host.name().text(), "", ""));
                }
            }
        }
        return reported.stream().distinct().toList();
    }
}
