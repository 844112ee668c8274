package io.onlink.feature.grants.command.token;

import io.onlink.base.config.InputText;
import io.onlink.base.error.ExitException;
import io.onlink.feature.grants.TokenSummary;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The user data with which cloud-init joins a new host to the mesh. The whole text is kept, so that the user's
 * additions and comments stay when another inviter is added.
 *
 * <p>The text contains the script {@code join.sh}, which must keep its lines "ln" and "done". The step {@code
 * join-early} of {@code onlink-units} runs it up to "done" and skips "ln", and machine images keep that step for years.
 */
record UserData(String text, TokenSummary token, SshKey publicKey) {
    private static final Pattern HEAD =
            Pattern.compile("(?m)^# " + JoinToken.MARK + " (\\S+ \\S+\\* \\S+) (\\S+ \\S+) *$");
    private static final Pattern INVITER =
            Pattern.compile("(?m)^( +)([\\w.-]+) [\\w.-]+ [0-9]+ (?:ssh|ecdsa)-\\S+ \\S+ *\n");

    /** An inviter is a member that accepts the token. New hosts reach its sshd at this address and TCP port. */
    record Inviter(String name, String address, int port, SshKey hostKey) {
        @Override
        public String toString() {
            return name + " " + address + " " + port + " " + hostKey;
        }
    }

    static UserData create(TokenSummary token, SshKey publicKey, String privateKey, Inviter inviter) {
        String text = "#cloud-config\n"
                + "# Anyone who reads this file can get the mesh key. To end that, run: " + token.revocation() + "\n"
                + "# " + JoinToken.MARK + " " + token + " " + publicKey + "\n"
                + "write_files:\n"
                + file("key", "0600", privateKey)
                + file("inviters", "0600", inviter.toString())
                + file("join", "0700", script())
                + "runcmd:\n"
                + "  - /var/lib/onlink-join/join\n";
        return new UserData(text, token, publicKey);
    }

    private static String file(String name, String mode, String content) {
        return "  - path: /var/lib/onlink-join/" + name + "\n    permissions: \"" + mode + "\"\n    content: |\n"
                + content.strip().replaceAll("(?m)^(?=.)", "      ") + "\n";
    }

    private static String script() {
        try (InputStream in = Objects.requireNonNull(UserData.class.getResourceAsStream("join.sh"))) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Decodes and parses user data. It refuses a byte that is not UTF-8, which the printed copy would lose. */
    static UserData read(byte[] bytes) throws ExitException {
        String text;
        try {
            text = InputText.verbatim(bytes);
        } catch (IllegalArgumentException e) {
            throw ExitException.config("the user data " + e.getMessage());
        }
        if (text.indexOf(InputText.UNREADABLE) >= 0) {
            throw ExitException.config("the user data has a character that is not UTF-8; save it as UTF-8");
        }
        return parse(text);
    }

    /** Reads user data that {@link #create} has written, and that the user may have extended. */
    static UserData parse(String input) throws ExitException {
        String text = input.replace("\r\n", "\n").replaceFirst("^\uFEFF", "");
        Matcher head = HEAD.matcher(text);
        ExitException unknown = ExitException.config(
                "standard input does not have the user data of a token; give it the output of 'onlink token create',"
                        + " with its comments");
        if (!head.find() || !INVITER.matcher(text).find()) {
            throw unknown;
        }
        try {
            SshKey key = SshKey.parse(head.group(2)).orElseThrow(() -> unknown);
            TokenSummary token = TokenSummary.parse(head.group(1));
            return new UserData(text, new TokenSummary(key.id(), token.group(), token.expiry()), key);
        } catch (IllegalArgumentException e) {
            throw unknown;
        }
    }

    List<String> inviterNames() {
        return INVITER.matcher(text).results().map(line -> line.group(2)).toList();
    }

    /** Returns the user data with this inviter as the last one, or in place of an inviter with the same name. */
    UserData with(Inviter inviter) {
        List<MatchResult> lines = INVITER.matcher(text).results().toList();
        int known = inviterNames().indexOf(inviter.name);
        MatchResult line = lines.get(known < 0 ? lines.size() - 1 : known);
        String before = text.substring(0, known < 0 ? line.end() : line.start());
        return new UserData(before + line.group(1) + inviter + "\n" + text.substring(line.end()), token, publicKey);
    }
}
