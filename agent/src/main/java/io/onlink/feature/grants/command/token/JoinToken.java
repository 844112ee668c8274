package io.onlink.feature.grants.command.token;

import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.InputText;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.grants.TokenSummary;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A join token is a line of {@code authorized_keys} whose forced command runs {@code onlink invite}. The format of such
 * a line is in sshd(8).
 *
 * @param arguments the part of the forced command that follows {@code onlink invite}
 * @param passesId whether the forced command tells {@code onlink invite} the ID of this token
 * @param pin how the token's user data reaches this host's sshd; empty for a token that was made by hand
 */
record JoinToken(TokenSummary summary, String arguments, boolean passesId, Optional<Pin> pin) {
    /** This word begins the comment of each key that Onlink writes. Its number is the version of the format. */
    static final String MARK = "onlink-token-1";

    /** The forced command passes the token's ID in this environment variable. Stored tokens name it. */
    static final String VARIABLE = "JOIN_TOKEN_ID";

    private static final String REVOKED = "# " + MARK + " revoked ";
    private static final String WITHOUT_ID = " without-id";
    private static final String QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"";
    private static final Pattern LINE = Pattern.compile(
            "(?s)(?!#)(?<options>(?:[^\\s\"]++|" + QUOTED + ")++)\\s+(?<type>\\S+)\\s+(?<key>\\S+)\\s*(?<comment>.*)");
    private static final Pattern COMMENT =
            Pattern.compile(MARK + " ([\\w.-]+\\*) (-|[0-9.]+) ([0-9]{1,5}) ([0-9a-f]{8})");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMddHHmmss");

    /**
     * The address, TCP port and host key at which a token's user data expects this host's sshd.
     *
     * @param address an IPv4 address of this host, or "-" if the user data has a DNS name or the address of a NAT
     * @param hostKey the {@link SshKey#id} of the SSH host key
     */
    record Pin(String address, int port, String hostKey) {}

    /** Returns a token's line for {@code authorized_keys}. The command must contain no ", \ or line break. */
    static String line(SshKey key, TokenSummary token, String command, Pin pin) {
        // The expiry is written in local time, because OpenSSH before 9.1 does not accept UTC.
        String expiry = token.expiry()
                .map(time -> ",expiry-time=\"" + TIME.format(time.atZone(HostZone.ZONE)) + "\"")
                .orElse("");
        return "restrict" + expiry + ",command=\"env " + VARIABLE + "=" + key.id() + " " + command + "\" " + key + " "
                + MARK + " " + token.group() + " " + pin.address + " " + pin.port + " " + pin.hostKey;
    }

    /** Returns the comment that takes the place of this token's line when the token is revoked. */
    String revocation() {
        return REVOKED + summary.id() + " " + summary.group() + (passesId ? "" : WITHOUT_ID);
    }

    /** Returns whether the line is the {@link #revocation} of a token of this group without {@link #passesId}. */
    static boolean isRevocationWithoutId(String line, String group) {
        return isRevocationOf(line, group) && line.strip().endsWith(WITHOUT_ID);
    }

    /** Returns whether the line is the {@link #revocation} of a token whose ID or group is {@code word}. */
    static boolean isRevocationOf(String line, String word) {
        if (!line.startsWith(REVOKED)) {
            return false;
        }
        String[] names = line.substring(REVOKED.length()).strip().split(" ", 3);
        return names[0].equalsIgnoreCase(word) || (names.length > 1 && names[1].equals(word));
    }

    /** Returns the token on this line, or nothing if the line has another key or a comment. */
    static Optional<JoinToken> parse(String text) {
        Matcher line = LINE.matcher(text.strip());
        if (!line.matches()) {
            return Optional.empty();
        }
        String command =
                find("(?i)(?:^|,)command=" + QUOTED, line.group("options")).orElse("");
        Optional<String> arguments = find("(?:^|[\\s/])onlink\\s+invite\\b(.*)", command);
        if (arguments.isEmpty()) {
            return Optional.empty();
        }
        String group = groupIn(arguments.get()).orElse(TokenSummary.NO_GROUP);
        Optional<Pin> pin = Optional.empty();
        Matcher comment = COMMENT.matcher(line.group("comment"));
        if (comment.lookingAt()) {
            group = groupIn(arguments.get()).orElse(comment.group(1));
            pin = Optional.of(new Pin(comment.group(2), Integer.parseInt(comment.group(3)), comment.group(4)));
        }
        Optional<Instant> expiry =
                find("(?i)(?:^|,)expiry-time=" + QUOTED, line.group("options")).map(JoinToken::time);
        String id = new SshKey(line.group("type"), line.group("key")).id();
        boolean passesId = command.startsWith("env " + VARIABLE + "=" + id + " ");
        return Optional.of(new JoinToken(new TokenSummary(id, group, expiry), arguments.get(), passesId, pin));
    }

    /** Parses an expiry time, YYYYMMDD[HHMM[SS]][Z]. Other text counts as expired, as sshd refuses such a key. */
    private static Instant time(String text) {
        String digits = text.replaceFirst("(?i)(Z|UTC)$", "");
        if (!digits.matches("[0-9]{8}|[0-9]{12}|[0-9]{14}")) {
            return Instant.EPOCH;
        }
        try {
            return LocalDateTime.parse((digits + "000000").substring(0, 14), TIME)
                    .atZone(digits.equals(text) ? HostZone.ZONE : ZoneOffset.UTC)
                    .toInstant();
        } catch (DateTimeException e) {
            return Instant.EPOCH;
        }
    }

    private static Optional<String> groupIn(String arguments) {
        // The look-behind lets a match begin only at the start of a word, so that a long word takes linear time.
        return find("(?<![\\w.-])([\\w.-]++)\\\\?\\*", arguments).map(start -> start + "*");
    }

    /** Returns whether the forced command asks for a grant in a group. */
    boolean asksForGroup() {
        return groupIn(arguments).isPresent();
    }

    /** Returns whether the forced command names neither a group nor a host. */
    boolean isForAnyHost() {
        return arguments
                .replaceAll("(?<!\\S)--(?!node-name)[\\w-]++[= ]\\S+", "")
                .isBlank();
    }

    /** Returns the forced command's --subnet prefixes. Throws {@link IllegalArgumentException} if one is invalid. */
    List<Prefix> pool() {
        return InputText.values(find("--subnet[= ]+(\\S+)", arguments).orElse("")).stream()
                .map(Prefix::parse)
                .toList();
    }

    /** Returns the settings file of the mesh into which this token invites. */
    Path settingsFile() {
        return path("--config").orElse(ConfigReader.DEFAULT_FILE);
    }

    /** Returns the path that the forced command gives to this flag. */
    Optional<Path> path(String flag) {
        return find(flag + "[= ]+[\\\\\"']*([\\w.,/+=:-]+)", arguments).map(Path::of);
    }

    /** Returns whether the word is the ID or the group of this token. */
    boolean isCalled(String word) {
        return summary.id().equalsIgnoreCase(word) || summary.group().equals(word);
    }

    private static Optional<String> find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }
}
