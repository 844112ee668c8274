package io.onlink.feature.meshsettings;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.FactsFile;
import io.onlink.feature.grants.Authority;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One version of the mesh's settings, as hosts store it and pass it on.
 *
 * @param serial counts the changes from 1
 * @param attempt counts the drafts for this serial from 1, so that a draft outranks the refused ones before it
 * @param key the fingerprint of the mesh key with which the issuer encrypted
 * @param past the {@link #id}s of the lines that the issuer knew to come before this one, the newest first
 * @param approval the authority's signature of the {@link #statement}, or "-"
 */
public record SettingsLine(
        long serial, int attempt, String key, List<String> past, MeshValues values, String approval) {
    public static final long MAX_SERIAL = 1L << 62;
    static final int MAX_ATTEMPT = 999_999_999;

    /** A serial above this one counts only until the mesh key changes, so that a removal ends a blockade. */
    public static final long LASTING = 1L << 32;

    /** A line lists at most this many earlier lines. */
    private static final int MAX_PAST = 200;

    static final String ID = "[0-9a-f]{8}";

    private static final Pattern LINE = Pattern.compile("settings ([0-9]{1,19}) ([0-9]{1,9}) ([0-9a-f]{8})"
            + " (-|[0-9a-f,]{8,1800}) ([ -~]{1,32768}) (-|[0-9a-f]{128})");

    public SettingsLine {
        if (serial < 1 || serial > MAX_SERIAL) {
            throw new IllegalArgumentException("the serial is out of range");
        }
        past = past.stream()
                .filter(id -> id.matches(ID))
                .distinct()
                .limit(MAX_PAST)
                .toList();
    }

    /** Reads what {@link #toString} has written, and throws an {@link IllegalArgumentException} for any other text. */
    public static SettingsLine parse(String text) {
        Matcher parts = LINE.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("this is no line of settings");
        }
        SettingsLine line = new SettingsLine(
                Long.parseLong(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                parts.group(3),
                List.of(parts.group(4).split(",", -1)),
                MeshValues.parse(parts.group(5)),
                parts.group(6));
        // Another spelling could grow beyond the limit when it is passed on, and nobody could read it then.
        if (!line.toString().equals(text)) {
            throw new IllegalArgumentException("this line of settings is not in its canonical form");
        }
        return line;
    }

    /** Does the same, but returns nothing for any other text. */
    public static Optional<SettingsLine> read(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the line as text, or "-" if there is none. */
    static String text(Optional<SettingsLine> line) {
        return line.map(SettingsLine::toString).orElse(KnownNode.NONE);
    }

    /** Returns the IDs as one word. */
    static String text(List<String> ids) {
        return ids.isEmpty() ? KnownNode.NONE : String.join(",", ids);
    }

    String id() {
        return FactsFile.hash(statement()).substring(0, 8);
    }

    /**
     * Returns whether nobody has to be told that this line replaces the other one: its issuer knew the other line, or
     * the values are equal.
     */
    boolean accountsFor(SettingsLine other) {
        return values.equals(other.values) || past.contains(other.id());
    }

    /** Returns whether the other line is so old that it may be missing from {@link #past} only for lack of room. */
    boolean mayHaveForgotten(SettingsLine other) {
        return past.size() == MAX_PAST && serial - other.serial > MAX_PAST / 2;
    }

    /** Returns the serial that counts on a host that encrypts with this mesh key. */
    long rank(String meshKey) {
        return key.equals(meshKey) ? serial : Math.min(serial, LASTING);
    }

    /** Returns whether this line replaces the other one on such a host. No clock has a part in that. */
    boolean isAfter(SettingsLine other, String meshKey) {
        return Comparator.<SettingsLine>comparingLong(line -> line.rank(meshKey))
                        .thenComparingInt(SettingsLine::attempt)
                        .thenComparing(SettingsLine::toString)
                        .compare(this, other)
                > 0;
    }

    /** Returns the text that the authority signs to issue this line. */
    public String statement() {
        return "settings " + serial + " " + attempt + " " + key + " " + text(past) + " " + values;
    }

    /** Returns the text that the authority signs to try this line. No host stores a line with that signature. */
    public String draftStatement() {
        return "try " + statement();
    }

    public SettingsLine signed(String signature) {
        return new SettingsLine(serial, attempt, key, past, values, signature);
    }

    SettingsLine unsigned() {
        return signed(KnownNode.NONE);
    }

    /**
     * Returns the part of this line that counts on a host with that authority. An entry of {@code service-hosts} can
     * make a host's own rule for a service apply, so it needs the signature of the present authority.
     */
    public SettingsLine trustedPart(Supplier<Optional<Authority>> authority) {
        boolean counts = !values.has(Setting.SERVICE_HOSTS)
                || authority
                        .get()
                        .filter(signer -> signer.approves(statement(), approval))
                        .isPresent();
        return counts
                ? this
                : new SettingsLine(serial, attempt, key, past, values.with(Setting.SERVICE_HOSTS, List.of()), approval);
    }

    /** Returns the settings of a host after it has taken this line's values. */
    public Config over(Config host) {
        return values.over(host, serial);
    }

    @Override
    public String toString() {
        return statement() + " " + approval;
    }
}
