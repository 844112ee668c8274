package io.onlink.cli.setup;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.InputText;
import io.onlink.base.config.Seed;
import io.onlink.base.config.ServiceRule;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.ServiceNames;
import io.onlink.command.call.Invocation;
import io.onlink.command.system.HostSettings;
import io.onlink.core.status.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An argument of {@code onlink set}: {@code KEY=VALUE}, or for a list {@code KEY+=VALUE} or {@code KEY-=VALUE}.
 *
 * @param operator empty, plus or minus
 */
public record Assignment(Setting setting, String operator, List<String> values) {
    private static final Pattern FORM = Pattern.compile("(?:--)?([^=]*?)([+-]?)=(.*)", Pattern.DOTALL);

    /** Whether a flag of {@code onlink set} is an assignment. The flags {@code --config} and {@code --run-dir} say where the agent is. */
    static boolean isOne(String flag, Invocation call) {
        return Setting.ofKey(flag.replaceFirst("^--", "").split("[+-]?=", 2)[0])
                .filter(one -> !call.settings().contains(one))
                .isPresent();
    }

    public static Assignment parse(String word) throws ExitException {
        Matcher parts = FORM.matcher(word);
        if (!parts.matches()) {
            throw ExitException.config(
                    "set: '" + Problem.printable(word) + "' is not KEY=VALUE, such as encrypt=prefer or seed=a,b");
        }
        Setting setting = HostSettings.setting(parts.group(1));
        List<String> values =
                setting.repeatable() ? InputText.values(parts.group(3)) : List.of(InputText.value(parts.group(3)));
        Assignment assignment = new Assignment(setting, parts.group(2), values.isEmpty() ? List.of("") : values);
        if (assignment.isRelative() && !setting.repeatable()) {
            throw ExitException.config("set: " + setting.key() + " is no list; give " + setting.key() + "=VALUE");
        }
        return assignment;
    }

    /** Throws if {@code next} would replace a value that an earlier argument has given. */
    static void refuseSecond(Assignment next, List<Assignment> earlier) throws ExitException {
        if (!next.isRelative() && earlier.stream().anyMatch(one -> one.setting == next.setting)) {
            throw ExitException.config(
                    "set: " + next.setting.key() + " is given twice; commas separate the values of a list");
        }
    }

    /** Whether the result depends on the present values. */
    boolean isRelative() {
        return !operator.isEmpty();
    }

    /** Whether these assignments only add and remove values of the setting, and so keep the rest of its list. */
    static boolean editsList(List<Assignment> all, Setting setting) {
        List<Assignment> own =
                all.stream().filter(one -> one.setting == setting).toList();
        return !own.isEmpty() && own.stream().allMatch(Assignment::isRelative);
    }

    /** The argument that {@link #parse} reads as this assignment. */
    String text() {
        return setting.key() + operator + "=" + String.join(",", values);
    }

    /** The values that {@code -=} names, and that the list lacks. */
    List<String> missingIn(List<String> present) throws ExitException {
        List<String> missing = new ArrayList<>();
        for (String value : operator.equals("-") ? values : List.<String>of()) {
            if (new Assignment(setting, operator, List.of(value))
                    .applyTo(present)
                    .equals(present)) {
                missing.add(value);
            }
        }
        return missing;
    }

    /** The list after += or -=. A value is not added twice, and the removal of a missing value changes nothing. */
    List<String> applyTo(List<String> present) throws ExitException {
        AccessRule.ListParser rules = new AccessRule.ListParser();
        Map<Object, String> list = new LinkedHashMap<>();
        for (String value : present) {
            if (!value.matches("none|")) {
                list.put(meaning(value, new AccessRule.ListParser()), value);
            }
        }
        int before = list.size();
        for (String value : values) {
            if (operator.equals("+")) {
                list.putIfAbsent(meaning(value, rules), value);
            } else {
                list.remove(meaning(value, rules));
            }
        }
        return list.size() == before ? present : list.isEmpty() ? List.of("none") : List.copyOf(list.values());
    }

    /** A seed, a rule or a prefix has several spellings. */
    private Object meaning(String value, AccessRule.ListParser rules) throws ExitException {
        try {
            return switch (setting) {
                case SEED -> Seed.parse(value);
                case ALLOW -> rules.next(value);
                case SERVICE -> ServiceNames.name(value);
                case SERVICE_HOSTS -> ServiceRule.parse(value);
                case MIN_PREFIX_LENGTH -> value;
                default -> value.startsWith("auto") ? value : Prefix.parse(value);
            };
        } catch (IllegalArgumentException e) {
            throw ExitException.config(setting.key() + ": " + Problem.printable(String.valueOf(e.getMessage())));
        }
    }
}
