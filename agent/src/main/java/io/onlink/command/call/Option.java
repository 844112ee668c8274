package io.onlink.command.call;

import io.onlink.base.config.Setting;
import org.jspecify.annotations.Nullable;

/**
 * A flag or an argument of a command.
 *
 * @param name empty for an argument
 * @param label the name of its value; empty for a switch, which has none
 * @param setting the setting that it gives, or null if the command reads it itself
 */
public record Option(
        String name,
        String label,
        boolean required,
        @Nullable Setting setting,
        String help) {
    static final String REPEATABLE = " May be repeated; commas separate values.";

    /** Whether the command uses each value of a repeated flag. */
    boolean isRepeatable() {
        return help.contains(REPEATABLE);
    }

    public static Option optional(String name, String label, String help) {
        return new Option(name, label, false, null, help);
    }

    public static Option required(String name, String label, String help) {
        return new Option(name, label, true, null, help);
    }

    public static Option of(Setting setting) {
        return of(setting, setting.advice() + "\nDefault: " + setting.defaultText() + ".");
    }

    /** A setting with another text in place of its advice and default. */
    public static Option of(Setting setting, String more) {
        String unit = setting.unit().isEmpty() ? "" : " Unit: " + setting.unit() + ".";
        String help = setting.help() + unit + (setting.repeatable() ? REPEATABLE : "") + "\n" + more;
        return new Option(setting.flag(), setting.placeholder(), false, setting, help);
    }
}
