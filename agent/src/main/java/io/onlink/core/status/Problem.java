package io.onlink.core.status;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An error or note that the status shows to the user. Each control character in its texts becomes a question mark.
 *
 * @param isNote whether it may be intended, or packets pass anyway. Notes change no exit status and no metric
 * @param subject the name of the peer that it is about; empty for this host
 * @param text what is wrong, and its effect
 * @param advice what to do, or the words before the command; may be empty
 * @param command a complete shell command for this host that fixes it; empty if a person has to decide
 */
public record Problem(Code code, boolean isNote, String subject, String text, String advice, String command) {
    /**
     * The advice for a host with a wrong mesh key, if a user has changed the key by hand. A new invitation helps only
     * if a rotation has retired the host's key.
     */
    public static final String COPY_KEY =
            "After a key change by hand, run 'onlink key save' on a member and copy its key file";

    /** Says what to do if the authority's host is lost. Append it to any advice to run a command on that host. */
    public static final String LOST_AUTHORITY =
            ". If the authority's host is lost, first restore its backup on a member; see docs/backups.md";

    /** The reason for {@link #untold} if a host cannot announce its leave because its agent hears no member. */
    public static final String HEARS_NO_MEMBER = "the agent hears none of them";

    private static final int MAX_NAMED = 5;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    public Problem {
        subject = printable(subject);
        text = printable(text);
        advice = printable(advice);
        command = printable(command);
    }

    /** Returns the shell command, in quotes, that invites the host at this address. Only for a mesh without grants. */
    public static String invite(Object host) {
        return "'onlink invite | ssh root@" + host + " onlink join'";
    }

    /**
     * Returns advice on how and where to invite a host that the mesh keeps out. {@code grants} says whether the mesh
     * uses grants. The user must fill in the host's address: the command sends the mesh key, and the source address of
     * a rejected packet could be forged.
     */
    public static String inviteAny(boolean grants) {
        return grants
                ? "'onlink invite NAME ADDRESS | ssh root@ADDRESS onlink join' on the authority's host"
                : invite("HOST") + " on a member";
    }

    /** Returns the text with a question mark for each character that could end a line or control a terminal. */
    public static String printable(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }

    /** Returns the text as one word of a shell command, in quotes if it needs them. */
    public static String word(String text) {
        return text.matches("[\\w.,/+=:-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Lists at most five names for a message, and counts the others: "a, b, c, d, e and 7 more". */
    public static String some(List<?> names) {
        String more = names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "";
        return names.stream().limit(MAX_NAMED).map(Object::toString).collect(Collectors.joining(", ", "", more));
    }

    /**
     * Returns the command line that tells the mesh not to expect these hosts back. For more than five hosts it has no
     * names, because {@code onlink forget} then lists them itself.
     */
    public static String forget(List<?> hosts) {
        return hosts.size() > MAX_NAMED
                ? "onlink forget"
                : hosts.stream().map(Object::toString).collect(Collectors.joining(" ", "onlink forget ", ""));
    }

    /**
     * Returns the warning that the host {@code self} leaves without telling the mesh, for this reason. It advises
     * {@code onlink forget}: on the authority's host if the mesh has grants, and otherwise on any member.
     */
    public static String untold(Object self, String reason, boolean hasGrants) {
        return "warning: the other hosts are not told that " + self + " leaves: " + reason
                + "\nThey expect it back. If it leaves for good, run this on "
                + (hasGrants ? "the authority's host" : "a member") + ": " + forget(List.of(self));
    }

    public Problem about(Object peer) {
        return new Problem(code, isNote, peer.toString(), text, advice, command);
    }

    public Problem advise(String words) {
        return run(words, "");
    }

    public Problem run(String words, String shell) {
        return new Problem(code, isNote, subject, text, words, shell);
    }

    public Problem asNote() {
        return new Problem(code, true, subject, text, advice, command);
    }

    /** Returns the advice followed by the command, as one text; empty if there is neither. */
    public String fix() {
        return command.isEmpty() ? advice : advice + ": " + command;
    }

    /** Returns the problems without those that are symptoms of an error among them. Errors come before notes. */
    public static List<Problem> causesAmong(Collection<Problem> all) {
        Set<List<?>> errors = new HashSet<>();
        all.stream().filter(one -> !one.isNote).forEach(one -> errors.add(List.of(one.code, one.subject)));
        // Problems that differ only in their subject are listed once.
        Set<Problem> seen = new HashSet<>();
        return all.stream()
                .filter(one -> one.code.causes().stream()
                        .noneMatch(cause ->
                                errors.contains(List.of(cause, "")) || errors.contains(List.of(cause, one.subject))))
                .filter(one -> seen.add(one.about("")))
                .sorted(Comparator.comparing(Problem::isNote).thenComparing(Problem::code))
                .toList();
    }

    /** Returns this problem as one line of tab-separated fields, which another Onlink process can decode. */
    public String encode() {
        return String.join("\t", code.name(), Boolean.toString(isNote), subject, text, advice, command) + "\n";
    }

    /** Parses a line that {@link #encode} has written. Empty if the line is malformed, or its code is unknown. */
    public static Optional<Problem> decode(String line) {
        String[] parts = line.split("\t", -1);
        return Stream.of(Code.values())
                .filter(code -> parts.length == 6 && code.name().equals(parts[0]))
                .map(code -> new Problem(code, Boolean.parseBoolean(parts[1]), parts[2], parts[3], parts[4], parts[5]))
                .findFirst();
    }

    @Override
    public String toString() {
        return fix().isEmpty() ? text : text + (text.endsWith("?") ? " " : "; ") + fix();
    }
}
