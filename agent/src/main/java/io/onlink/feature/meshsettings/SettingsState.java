package io.onlink.feature.meshsettings;

import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.FactsFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What an agent tells commands about the mesh's settings.
 *
 * @param line the line in force on that host
 * @param serial together with {@code attempt} and {@code key}, this begins the next line
 * @param lost the lost lines that hosts have reported to a command; the next line accounts for them
 */
public record SettingsState(
        Optional<SettingsLine> line, Kind kind, long serial, int attempt, String key, List<Loss> lost) {
    /** Whether the line can be repeated, or be built on. */
    public enum Kind {
        VALID,
        /** Another host's draft or line may still replace these values, so repeating them needs a new line. */
        CONTESTED,
        /** There is no line, or it is an orphan; see {@link MeshSettings}. */
        ORPHAN
    }

    /** Reads what {@link #toString} has written, and throws an {@link IllegalArgumentException} for any other text. */
    public static SettingsState parse(String text) {
        Matcher parts = Pattern.compile("([A-Z]+) ([0-9]{1,19}) ([0-9]{1,9}) ([0-9a-f]{8})\n(.+)((?s).*)")
                .matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("this is no state of the mesh's settings");
        }
        return new SettingsState(
                parts.group(5).equals(KnownNode.NONE)
                        ? Optional.empty()
                        : Optional.of(SettingsLine.parse(parts.group(5))),
                Kind.valueOf(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Integer.parseInt(parts.group(3)),
                parts.group(4),
                Loss.in(parts.group(6)).toList());
    }

    public MeshValues values() {
        return line.map(SettingsLine::values).orElse(MeshValues.NONE);
    }

    /** Returns a copy whose next line has a serial above that of this one. */
    public SettingsState after(SettingsLine signed) {
        return new SettingsState(line, kind, Math.max(serial, signed.rank(key) + 1), attempt, key, lost);
    }

    /** Returns the next line with these values, without a signature. */
    public SettingsLine draft(MeshValues values) {
        return draft(values, line);
    }

    /** Does the same for values that build on {@code base}, which the agent may lack. */
    public SettingsLine draft(MeshValues values, Optional<SettingsLine> base) {
        List<String> past = new ArrayList<>(lost.stream().map(Loss::id).toList());
        base.ifPresent(known -> {
            past.add(known.id());
            past.addAll(known.past());
        });
        return new SettingsLine(serial, attempt, key, past, values, KnownNode.NONE);
    }

    /** Returns a word that changes with the line. */
    public String hash() {
        return FactsFile.hash(line.toString());
    }

    @Override
    public String toString() {
        return kind + " " + serial + " " + attempt + " " + key + "\n" + SettingsLine.text(line)
                + lost.stream().map(loss -> "\n" + loss).collect(Collectors.joining());
    }
}
