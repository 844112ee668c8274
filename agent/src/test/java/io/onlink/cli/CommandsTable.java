package io.onlink.cli;

import static java.util.stream.Collectors.joining;

import io.onlink.command.call.Command;
import java.util.List;
import java.util.stream.Stream;

/** Generates the table in docs/reference/commands.md. */
public final class CommandsTable {
    private CommandsTable() {}

    public static String markdown() {
        return "| command | what it does | flags |\n|---|---|---|\n" + rows("onlink", CommandTable.root(config -> 0));
    }

    /** Returns the words of each command, such as "key save". */
    public static List<String> names() {
        return CommandTable.root(config -> 0).subcommands().stream()
                .flatMap(command -> command.subcommands().isEmpty()
                        ? Stream.of(command.name())
                        : command.subcommands().stream().map(one -> command.name() + " " + one.name()))
                .toList();
    }

    private static String rows(String words, Command command) {
        if (!command.subcommands().isEmpty()) {
            return command.subcommands().stream()
                    .map(one -> rows(words + " " + one.name(), one))
                    .collect(joining());
        }
        String arguments = command.options().stream()
                .filter(option -> option.name().isEmpty())
                .map(option -> option.required() ? " " + option.label() : " [" + option.label() + "]")
                .collect(joining());
        String flags = command.options().stream()
                .filter(option -> !option.name().isEmpty() && option.setting() == null)
                .map(option -> "`" + option.name() + "`")
                .collect(joining(", "));
        return "| `%s%s` | %s | %s |\n"
                .formatted(words, arguments, command.help().split("\n", 2)[0], flags);
    }
}
