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

    TokenCheck(Config config, AuthorizedKeys keys, Instant now) {
        this.config = config;
        this.keys = keys;
        this.now = now;
    }

    /**
     * Returns a note on why the token does not work, which begins with the token's title, or nothing if no fault is
     * found. The check ends with a {@link TrialLogin}. A token that was made by hand gets no trial login, because its
     * address is unknown, and because its line can have any options.
     */
    Optional<Problem> fault(JoinToken token) throws ExitException {
        TokenSummary summary = token.summary();
        if (summary.hasExpired(now)) {
            return summary.expiryNote(now);
        }
        boolean grants = config.authority().isPresent();
        Path authority = token.path("--authority").orElse(token.settingsFile().resolveSibling("authority"));
        if (grants && !new AuthorityDirectory(authority).exists()) {
            return Optional.of(Code.TOKEN
                    .note(summary.title() + " does not work, because this host does not have the authority")
                    .run("create a token on the authority's host, and then run here", summary.revocation()));
        }
        if (grants ? token.isForAnyHost() : token.asksForGroup()) {
            return outdated(summary, "it was made for a mesh " + (grants ? "without" : "with") + " grants");
        }
        if (grants && token.asksForGroup()) {
            Optional<Problem> ofGroup = faultOfGroup(token, new AuthorityDirectory(authority));
            if (ofGroup.isPresent()) {
                return ofGroup;
            }
        }
        return token.pin().isEmpty()
                ? Optional.empty()
                : faultOfPin(summary, token.pin().get(), SshServer.read());
    }

    private Optional<Problem> faultOfGroup(JoinToken token, AuthorityDirectory authority) {
        TokenSummary summary = token.summary();
        try (GrantSession session = GrantSession.open(authority, AgentClient.at(config.location()), keys.err())) {
            Granting granting = session.granting();
            if (granting.isRemovedGroup(summary.group())) {
                return outdated(summary, "its group was removed");
            } else if (granting.isFull(granting.pool(summary.group(), token.pool()))) {
                return Optional.of(Code.TOKEN
                        .note(summary.title() + " admits no further host, because its pool is full")
                        .advise("for a larger pool, run: onlink token create '" + summary.group()
                                + "' --subnet PREFIX"));
            }
            return Optional.empty();
        } catch (ConfigException | ExitException | IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    Optional<Problem> faultOfPin(TokenSummary summary, JoinToken.Pin pin, SshServer server) throws ExitException {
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
                .map(why -> Code.TOKEN
                        .note(summary.title() + " is unchecked, because " + why)
                        .advise(TrialLogin.ADVICE));
    }

    private Optional<String> failure(TrialLogin trial) {
        try {
            return trial.failure(keys);
        } catch (ExitException e) {
            return Optional.of("no trial login is possible: " + e.text());
        }
    }

    private static Optional<Problem> outdated(TokenSummary token, String cause) {
        return Optional.of(token.needsSuccessor("does not work, because " + cause));
    }
}
