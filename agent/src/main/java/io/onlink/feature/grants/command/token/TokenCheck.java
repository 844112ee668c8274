package io.onlink.feature.grants.command.token;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.client.AgentClient;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.grants.TokenSummary;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantSession;
import io.onlink.feature.grants.command.Granting;
import io.onlink.feature.grants.command.ThisHost;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Checks whether this host's join tokens work. Tokens with equal {@link JoinToken.Pin}s share one trial login. */
final class TokenCheck {
    private final Config config;
    private final AuthorizedKeys keys;
    private final Instant now;
    private final Map<TrialLogin, Optional<String>> trials = new HashMap<>();

    /**
     * What is wrong with a token.
     *
     * @param state the words for the column STATE of {@code onlink token list}
     * @param note the same as a sentence, with advice
     */
    record Fault(String state, Problem note) {}

    TokenCheck(Config config, AuthorizedKeys keys, Instant now) {
        this.config = config;
        this.keys = keys;
        this.now = now;
    }

    /**
     * Returns why the token does not work, or nothing if no fault is found. The check ends with a {@link TrialLogin}. A
     * token that was made by hand gets no trial login, because its address is unknown, and because its line can have
     * any options.
     */
    Optional<Fault> fault(JoinToken token) throws ExitException {
        TokenSummary summary = token.summary();
        if (summary.hasExpired(now)) {
            return summary.expiryNote(now).map(note -> new Fault(summary.expiryState(now), note));
        }
        boolean grants = config.authority().isPresent();
        Path authority = token.path("--authority").orElse(token.settingsFile().resolveSibling("authority"));
        if (grants && !new AuthorityDirectory(authority).exists()) {
            String state = "does not work, because this host does not have the authority";
            return Optional.of(new Fault(
                    state,
                    Code.TOKEN
                            .note(summary.title() + " " + state)
                            .run("create a token on the authority's host, and then run here", summary.revocation())));
        }
        if (grants ? token.isForAnyHost() : token.asksForGroup()) {
            return outdated(summary, "it was made for a mesh " + (grants ? "without" : "with") + " grants");
        }
        if (grants && token.asksForGroup()) {
            Optional<Fault> ofGroup = faultOfGroup(token, new AuthorityDirectory(authority));
            if (ofGroup.isPresent()) {
                return ofGroup;
            }
        }
        return token.pin().isEmpty()
                ? Optional.empty()
                : faultOfPin(summary, token.pin().get(), SshServer.read());
    }

    private Optional<Fault> faultOfGroup(JoinToken token, AuthorityDirectory authority) {
        TokenSummary summary = token.summary();
        try (GrantSession session = GrantSession.open(authority, AgentClient.at(config.location()), keys.err())) {
            Granting granting = session.granting();
            if (granting.isRemovedGroup(summary.group())) {
                return outdated(summary, "its group was removed");
            } else if (granting.isFull(granting.pool(summary.group(), token.pool()))) {
                String state = "admits no further host, because its pool is full";
                return Optional.of(new Fault(
                        state,
                        Code.TOKEN
                                .note(summary.title() + " " + state)
                                .advise("for a larger pool, run: onlink token create '" + summary.group()
                                        + "' --subnet PREFIX")));
            }
            return Optional.empty();
        } catch (ConfigException | ExitException | IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    Optional<Fault> faultOfPin(TokenSummary summary, JoinToken.Pin pin, SshServer server) throws ExitException {
        Optional<SshKey> hostKey = server.hostKeys().stream()
                .filter(key -> key.id().equals(pin.hostKey()))
                .findFirst();
        if (hostKey.isEmpty()) {
            return outdated(summary, "the SSH host key of this host has changed");
        }
        boolean own = !pin.address().equals("-");
        if (own && !SshServer.isOwnAddress(pin.address())) {
            return outdated(summary, "this host does not have the address " + pin.address() + " any more");
        }
        String address = own ? pin.address() : ThisHost.read(config).nodeIp().toString();
        TrialLogin trial = new TrialLogin(address, own ? pin.port() : server.port(address), hostKey.get());
        return trials.computeIfAbsent(trial, this::failure)
                .map(why -> Problem.printable("unchecked, because " + why))
                .map(state -> new Fault(
                        state, Code.TOKEN.note(summary.title() + " is " + state).advise(TrialLogin.ADVICE)));
    }

    private Optional<String> failure(TrialLogin trial) {
        try {
            return trial.failure(keys);
        } catch (ExitException e) {
            return Optional.of("no trial login is possible: " + e.text());
        }
    }

    private static Optional<Fault> outdated(TokenSummary token, String cause) {
        String state = Problem.printable("does not work, because " + cause);
        return Optional.of(new Fault(state, token.needsSuccessor(state)));
    }
}
