package io.onlink.feature.meshsettings;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.Config;
import io.onlink.base.config.Origin;
import io.onlink.base.config.ServiceRule;
import io.onlink.base.config.Setting;
import io.onlink.core.status.Problem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values that the mesh has for its settings. They stay text, so that an agent passes on those of a later release.
 *
 * @param byKey the values by the keys of their settings; commas separate the entries of a list
 */
public record MeshValues(Map<String, String> byKey) {
    public static final MeshValues NONE = new MeshValues(Map.of());

    /** These are the only settings that the mesh can change. */
    public static final List<Setting> SETTINGS =
            List.of(Setting.ACCESS, Setting.ALLOW, Setting.SERVICE_HOSTS, Setting.ENCRYPT);

    private static final String EMPTY = "-";

    public MeshValues {
        byKey = Collections.unmodifiableMap(new TreeMap<>(byKey));
    }

    /** Reads what {@link #toString} has written. A word without an equals sign gets an empty value. */
    static MeshValues parse(String text) {
        Map<String, String> values = new TreeMap<>();
        for (String word : text.equals(EMPTY) ? new String[0] : text.split(" ", -1)) {
            String[] parts = word.split("=", 2);
            values.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        return new MeshValues(values);
    }

    /** Returns whether the host keeps its own value of this setting. */
    public static boolean isOwn(Config host, Setting setting) {
        // A host with enforce and an empty list denies all traffic, so the mesh's list would open it.
        boolean ownRules = host.isSet(Setting.ACCESS) || !host.sharedRules().isEmpty();
        return host.isSet(setting) || (ownRules && (setting == Setting.ACCESS || setting == Setting.ALLOW));
    }

    /** Returns the entries of a list, or the value of any other setting. */
    public List<String> get(Setting setting) {
        return Stream.of(byKey.getOrDefault(setting.key(), "").split(",", -1))
                .filter(one -> !one.isEmpty() && !one.equals("none"))
                .toList();
    }

    public boolean has(Setting setting) {
        return byKey.containsKey(setting.key());
    }

    /**
     * Returns a copy with these entries for the setting, in their usual spelling. No entry means no setting.
     *
     * @throws IllegalArgumentException with a message for the user, if the mesh cannot have that value
     */
    public MeshValues with(Setting setting, List<String> entries) {
        List<String> checked = entries.stream()
                .filter(one -> !one.matches("none|") || !setting.repeatable())
                .map(parser(setting))
                .distinct()
                .toList();
        int most = most(setting);
        if (checked.size() > most) {
            throw new IllegalArgumentException(
                    "has " + checked.size() + " values, but at most " + most + " are allowed");
        }
        Map<String, String> values = new TreeMap<>(byKey);
        values.put(setting.key(), String.join(",", checked));
        values.remove(setting.key(), "");
        return new MeshValues(values);
    }

    private static int most(Setting setting) {
        return setting == Setting.ALLOW ? AccessRule.MAX_RULES : setting.repeatable() ? ServiceRule.MAX_RULES : 1;
    }

    private static UnaryOperator<String> parser(Setting setting) {
        AccessRule.ListParser rules = new AccessRule.ListParser();
        return switch (setting) {
            case ALLOW -> text -> rules.next(text).toString();
            case SERVICE_HOSTS -> text -> ServiceRule.parse(text).toString();
            case ACCESS -> text -> oneOf(text, "off|count|enforce", "is off, count or enforce");
            case ENCRYPT ->
                text -> oneOf(
                        text,
                        "require",
                        "the mesh can only have require; 'onlink unset --all encrypt' returns to auto");
            default -> throw new IllegalArgumentException("is no setting of the mesh");
        };
    }

    private static String oneOf(String text, String choices, String mistake) {
        String word = text.toLowerCase(Locale.ROOT);
        if (!word.matches(choices)) {
            throw new IllegalArgumentException(mistake);
        }
        return word;
    }

    /** Returns the values that this release can read. An entry that it cannot read never opens a host. */
    MeshValues readable() {
        MeshValues known = NONE;
        for (Setting setting : SETTINGS) {
            List<String> entries = get(setting).stream()
                    .limit(most(setting))
                    .filter(entry -> isReadable(setting, entry))
                    .toList();
            known = known.with(
                    setting,
                    setting == Setting.ACCESS && has(setting) && entries.isEmpty() ? List.of("enforce") : entries);
        }
        return known;
    }

    private static boolean isReadable(Setting setting, String entry) {
        try {
            var unused = parser(setting).apply(entry);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the settings of a host after it has taken these values for all that it does not name itself. */
    Config over(Config host, long serial) {
        MeshValues known = readable();
        Map<Setting, String> taken = SETTINGS.stream()
                .filter(setting -> known.has(setting) && !isOwn(host, setting))
                .collect(Collectors.toMap(setting -> setting, setting -> String.join(",", known.get(setting))));
        return taken.isEmpty() ? host : host.with(taken, Origin.mesh("the mesh, change " + serial));
    }

    /** Returns the settings whose values differ in {@code next}. */
    public List<Setting> differences(MeshValues next) {
        return SETTINGS.stream()
                .filter(setting -> !get(setting).equals(next.get(setting)))
                .toList();
    }

    /** Describes the way to {@code next}, such as "access is count; allow gains web-*:tcp/80". */
    public String changesTo(MeshValues next) {
        List<String> changes = new ArrayList<>();
        for (Setting setting : differences(next)) {
            if (!setting.repeatable()) {
                changes.add(setting.key() + " is " + next.byKey.getOrDefault(setting.key(), "unset"));
                continue;
            }
            List<String> gained = next.onlyHere(setting, this);
            List<String> lost = onlyHere(setting, next);
            // The losses come first, because a long text is cut off.
            changes.addAll(lost.isEmpty() ? List.of() : List.of(setting.key() + " loses " + String.join(",", lost)));
            changes.addAll(
                    gained.isEmpty() ? List.of() : List.of(setting.key() + " gains " + String.join(",", gained)));
        }
        return changes.isEmpty() ? "the values stay" : Problem.printable(String.join("; ", changes));
    }

    /** Returns the entries of a list that {@code other} lacks. */
    public List<String> onlyHere(Setting setting, MeshValues other) {
        Set<String> there = new HashSet<>(other.get(setting));
        return get(setting).stream().filter(entry -> !there.contains(entry)).toList();
    }

    /** Returns the command that gives a mesh these values. */
    public String command() {
        return readable().byKey.entrySet().stream()
                .map(one -> Problem.word(one.getKey() + "=" + one.getValue()))
                .collect(Collectors.joining(" ", "onlink set --all ", ""));
    }

    @Override
    public String toString() {
        return byKey.isEmpty()
                ? EMPTY
                : byKey.entrySet().stream()
                        .map(one -> one.getKey() + "=" + one.getValue())
                        .collect(Collectors.joining(" "));
    }
}
