package io.onlink.cli.token;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.cli.grant.AuthorityDirectory;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.report.TokenSummary;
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
        String address = token.pin().map(JoinToken.Pin::address).orElse("-");
        return faultOfSsh(token, SshServer.read(address.equals("-") ? "127.0.0.1" : address));
    }

    static Optional<Problem> faultOfSsh(JoinToken token, SshServer server) throws ExitException {
        TokenSummary summary = token.summary();
        if (server.obstacle().isPresent()) {
            return Optional.of(Code.TOKEN.note(summary.title() + " does not work, because "
                    + server.obstacle().get()));
        }
        if (token.pin().isEmpty()) {
            return Optional.empty();
        }
        JoinToken.Pin pin = token.pin().get();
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
