package io.onlink.feature.grants;

import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Optional;

/**
 * The facts about a join token that the agent may know. They include no key.
 *
 * @param id eight hexadecimal digits that identify the token's SSH key
 * @param group the group into which the token invites, such as {@code web-*}, or {@value #NO_GROUP}
 * @param expiry empty if the token never expires
 */
public record TokenSummary(String id, String group, Optional<Instant> expiry) {
    /** A token that was made by hand for a mesh without grants has this text in place of a group. */
    public static final String NO_GROUP = "-";

    private static final Duration WARNING = Duration.ofDays(7);

    /** Parses the output of {@link #toString}. Throws {@link IllegalArgumentException} for any other text. */
    public static TokenSummary parse(String text) {
        if (!text.matches("[0-9a-f]{8} (-|[\\w.-]+\\*) \\S+")) {
            throw new IllegalArgumentException("a token does not have the form ID GROUP EXPIRY");
        }
        String[] words = text.split(" ", -1);
        try {
            return new TokenSummary(
                    words[0],
                    words[1],
                    words[2].equals("never") ? Optional.empty() : Optional.of(Instant.parse(words[2])));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("a token has an invalid time", e);
        }
    }

    public boolean hasExpired(Instant now) {
        return expiry.isPresent() && now.isAfter(expiry.get());
    }

    /** Returns the day of the expiry in this host's time zone, or "never". */
    public String expiryDay() {
        return expiry.map(time ->
                        LocalDate.ofInstant(time, ZoneId.systemDefault()).toString())
                .orElse("never");
    }

    /** Returns this token's name for messages, such as "the join token 3fa1c2d4 for web-*". */
    public String title() {
        return "the join token " + id + (group.equals(NO_GROUP) ? "" : " for " + group);
    }

    /** Returns a note if the token has expired, or expires within a week. */
    public Optional<Problem> expiryNote(Instant now) {
        if (!hasExpired(now.plus(WARNING))) {
            return Optional.empty();
        }
        return Optional.of(needsSuccessor(expiryState(now)));
    }

    /** Returns words such as "expired on 2020-06-01". */
    public String expiryState(Instant now) {
        return (hasExpired(now) ? "expired on " : "expires on ") + expiryDay();
    }

    /** Returns a note that advises to replace this token. Its text is the {@link #title} and {@code predicate}. */
    public Problem needsSuccessor(String predicate) {
        return Code.TOKEN
                .note(title() + " " + predicate)
                .run(
                        "give the autoscaler the output of \"onlink token create "
                                + Problem.word(group.equals(NO_GROUP) ? "GROUP-*" : group)
                                + "\", with the flags and inviters of the old token, and then run",
                        revocation());
    }

    /** Returns the command that revokes this token. */
    public String revocation() {
        return "onlink token revoke " + id;
    }

    @Override
    public String toString() {
        return id + " " + group + " " + expiry.map(Instant::toString).orElse("never");
    }

    /** Returns the state file {@code tokens}, which has a summary of each join token of this host. */
    public static ListFile<TokenSummary> file(Path stateDir) {
        return ListFile.tokens(StateDirectory.of(stateDir), TokenSummary::parse);
    }
}
