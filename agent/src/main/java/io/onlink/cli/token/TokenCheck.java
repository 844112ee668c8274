package io.onlink.cli.token;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.cli.client.AgentClient;
import io.onlink.cli.grant.AuthorityDirectory;
import io.onlink.cli.grant.GrantSession;
import io.onlink.cli.grant.Granting;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.report.TokenSummary;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** This check finds out why a join token does not work, as far as this host can see. It changes nothing. */
final class TokenCheck {
    private TokenCheck() {}

    /** Returns a note whose text begins with the token's title, or nothing if the check finds no fault. */
    static Optional<Problem> fault(JoinToken token, Config config, Instant now) throws ExitException {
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
        if (grants && token.asksForGroup() && isPoolFull(token, new AuthorityDirectory(authority), config)) {
            return Optional.of(Code.TOKEN
                    .note(summary.title() + " admits no further host, because its pool is full")
                    .advise("for a larger pool, run: onlink token create '" + summary.group() + "' --subnet PREFIX"));
        }
        String address = token.pin().map(JoinToken.Pin::address).orElse("-");
        return faultOfSsh(token, SshServer.read(address.equals("-") ? "127.0.0.1" : address));
    }

    private static boolean isPoolFull(JoinToken token, AuthorityDirectory authority, Config config) {
        PrintStream err = System.err;
        try (GrantSession session = GrantSession.open(authority, AgentClient.at(config.location()), err)) {
            Granting granting = session.granting();
            return granting.isFull(granting.pool(token.summary().group(), token.pool()));
        } catch (ConfigException | ExitException | IllegalArgumentException unknown) {
            return false;
        }
    }

    static Optional<Problem> faultOfSsh(JoinToken token, SshServer server) throws ExitException {
        if (token.pin().isPresent()) {
            Optional<Problem> changed = faultOfPin(token.summary(), token.pin().get(), server);
            if (changed.isPresent()) {
                return changed;
            }
        }
        String title = token.summary().title();
        return server.obstacle()
                .map(why -> Code.TOKEN.note(title + " works only where a Match block of sshd allows it: " + why));
    }

    private static Optional<Problem> faultOfPin(TokenSummary summary, JoinToken.Pin pin, SshServer server)
            throws ExitException {
        if (server.hostKeys().stream().noneMatch(key -> key.id().equals(pin.hostKey()))) {
            return outdated(summary, "the SSH host key of this host has changed");
        }
        if (pin.address().equals("-")) {
            return Optional.empty();
        }
        if (!SshServer.isOwnAddress(pin.address())) {
            return outdated(summary, "this host does not have the address " + pin.address() + " any more");
        }
        if (!SshServer.listens(pin.address(), pin.port())) {
            return Optional.of(Code.TOKEN
                    .note(summary.title() + " does not work, because no sshd answers at " + pin.address() + ":"
                            + pin.port())
                    .advise("start sshd, or create a new token if sshd has another port now"));
        }
        return Optional.empty();
    }

    private static Optional<Problem> outdated(TokenSummary token, String cause) {
        return Optional.of(token.needsSuccessor("does not work, because " + cause));
    }
}
