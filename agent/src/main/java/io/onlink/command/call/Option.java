package io.onlink.command.call;

import io.onlink.base.config.Setting;
import org.jspecify.annotations.Nullable;

/**
 * A flag or a positional argument of a command.
 *
 * @param name the flag, such as {@code --json}; empty for a positional argument
 * @param label the placeholder for the value in the help; empty for a switch, which has no value
 * @param repeatable whether the command uses each value of a repeated flag
 * @param setting the setting that the option sets, or null if the command reads the option itself
 */
public record Option(
        String name,
        String label,
        boolean required,
        boolean repeatable,
        @Nullable Setting setting,
        String help) {
    private static final String REPEATABLE = " May be repeated; commas separate values.";

    public static Option optional(String name, String label, String help) {
        return new Option(name, label, false, false, null, help);
    }

    public static Option required(String name, String label, String help) {
        return new Option(name, label, true, false, null, help);
    }

    /** Returns this flag as one that may be repeated. Its help says so at the end of the first line. */
    Option repeated() {
        return new Option(name, label, required, true, setting, help.replaceFirst("(?m)$", REPEATABLE));
    }

    public static Option of(Setting setting) {
        return of(setting, setting.advice() + "\nDefault: " + setting.defaultText() + ".");
    }

    /** Returns the option for a setting. Its help ends with {@code more} instead of the usual advice and default. */
    public static Option of(Setting setting, String more) {
        String unit = setting.unit().isEmpty() ? "" : " Unit: " + setting.unit() + ".";
        String help = setting.help() + unit + (setting.repeatable() ? REPEATABLE : "") + "\n" + more;
        return new Option(setting.flag(), setting.placeholder(), false, setting.repeatable(), setting, help);
    }
}
