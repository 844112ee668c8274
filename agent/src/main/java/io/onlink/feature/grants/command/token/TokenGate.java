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
     * Does nothing for a call of a person, or of a token that has not ended.
     *
     * @param name the host or group that the call invites; empty if it names none
     * @throws ExitException with the status 77 if the call comes from a token that is revoked or expired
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
     * Returns whether a forced command with this ID and group gets an invitation. A command without an ID stands for
     * all such tokens of its group. If the file has never had one, the token may be in a file that Onlink does not
     * know, and only sshd can judge it.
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
