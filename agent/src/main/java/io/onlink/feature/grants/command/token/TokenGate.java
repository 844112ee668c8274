package io.onlink.feature.grants.command.token;

import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import java.time.Instant;
import java.util.List;

/**
 * Decides whether a join token may still fetch an invitation. sshd reads {@code authorized_keys} only at the login, and
 * one connection can run the forced command any number of times. So {@code onlink invite} reads the file again.
 */
public final class TokenGate {
    private TokenGate() {}

    /**
     * Refuses an {@code onlink invite} that comes from a revoked or expired token. A person's call always passes.
     *
     * @param name the host or group that the call invites; empty if it names none
     * @throws ExitException with the status 77 if the call is refused
     */
    public static void check(Invocation call, String name) throws ExitException {
        String id = call.environment().getOrDefault(JoinToken.VARIABLE, "");
        if (id.isEmpty() && !name.endsWith("*")) {
            return;
        }
        AuthorizedKeys keys = AuthorizedKeys.ofThisUser(call.streams().err());
        if (!admits(keys.lines(), id, name, Instant.now())) {
            throw new ExitException(
                    ExitException.NO_PERMISSION,
                    "this join token is revoked or expired, according to " + keys.file()
                            + " on the inviter; use new user data from 'onlink token create'");
        }
    }

    /**
     * Returns whether these lines of {@code authorized_keys} allow an invitation for the token with this ID. An empty
     * ID stands for all tokens of the group that pass no ID. If the lines have no such token, not even a revoked one,
     * the call is allowed: its token may be in a file that Onlink does not know, and only sshd can judge it.
     */
    static boolean admits(List<String> lines, String id, String group, Instant now) {
        List<JoinToken> candidates = lines.stream()
                .flatMap(line -> JoinToken.parse(line).stream())
                .filter(token -> id.isEmpty()
                        ? !token.passesId() && token.asksForGroup() && token.isCalled(group)
                        : token.summary().id().equals(id))
                .toList();
        if (candidates.isEmpty()) {
            return id.isEmpty() && lines.stream().noneMatch(line -> JoinToken.isRevocationWithoutId(line, group));
        }
        return candidates.stream().anyMatch(token -> !token.summary().hasExpired(now));
    }
}
