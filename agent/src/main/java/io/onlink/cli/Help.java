package io.onlink.cli;

import io.onlink.base.build.Version;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Option;
import io.onlink.command.call.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;

/** Prints help and version with picocli. Commands do without that library: it would add a tenth to each start. */
final class Help {
    /** A usage line with more options than these says only {@code [OPTIONS]}. */
    private static final int MAX_IN_USAGE = 6;

    /** The groups of commands that only the full help lists. */
    private static final List<String> ONLY_WITH_ALL = List.of(Command.DETAILS, Command.RARE, Command.FOR_UNITS);

    private static final int WIDTH = 100;

    private Help() {}

    /**
     * Answers a flag such as {@code --help}, or the lack of a command. Returns the exit status.
     *
     * @param all whether to explain the rare settings, and to list all commands
     */
    static int answer(Command command, String path, List<String> flags, boolean all, Streams streams)
            throws ExitException {
        CommandLine line = new CommandLine((all ? spec(command) : shortSpec(command, path)).name(path));
        try {
            if (line.parseArgs(flags.toArray(String[]::new)).isVersionHelpRequested()) {
                streams.out().println(Version.read());
            } else {
                line.usage(flags.isEmpty() ? streams.err() : streams.out());
            }
        } catch (ParameterException e) {
            throw new ExitException(
                    ExitException.USAGE, e.getMessage() + "\n'" + path + " --help' lists what is possible");
        }
        return flags.isEmpty() ? ExitException.USAGE : 0;
    }

    /** Lists only the common commands. A command that takes all settings explains only the common ones. */
    private static CommandSpec shortSpec(Command command, String path) {
        List<Option> others = Setting.commonFirst()
                .skip(Setting.common().size())
                .map(Option::of)
                .toList();
        List<Option> options = new ArrayList<>(command.options());
        boolean shortened = options.containsAll(others) && options.removeAll(others);
        List<Command> commands = command.subcommands().stream()
                .filter(one -> !ONLY_WITH_ALL.contains(one.group()))
                .toList();
        CommandSpec spec =
                spec(new Command(command.name(), command.group(), options, command.action(), commands, command.help()));
        if (shortened) {
            String names = others.stream()
                    .filter(one -> !isHidden(one))
                    .map(Option::name)
                    .collect(Collectors.joining(" "))
                    .replaceAll("(.{1," + (WIDTH - 2) + "})( |$)", "  $1\n");
            spec.usageMessage()
                    .sectionMap()
                    .put(
                            UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                            help -> "\nOther settings, which '" + path + " --help --all' explains:\n" + names);
        }
        return spec;
    }

    /** The command in picocli's terms, from which man pages and completion are made too. */
    static CommandSpec spec(Command command) {
        CommandSpec spec = CommandSpec.create().name(command.name());
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Print this help.")
                .build());
        if (command.group().isEmpty()) {
            spec.addOption(OptionSpec.builder("-V", "--version")
                    .versionHelp(true)
                    .description("Print version and commit.")
                    .build());
        }
        command.options().stream().filter(option -> !isHidden(option)).forEach(option -> add(spec, option));
        command.subcommands().forEach(one -> spec.addSubcommand(one.name(), spec(one)));
        List<String> lines = escaped(command.help()).lines().toList();
        spec.usageMessage()
                .width(WIDTH)
                .sortOptions(false)
                .abbreviateSynopsis(command.options().size() > MAX_IN_USAGE)
                .description(
                        lines.stream().filter(line -> !line.startsWith("$")).toArray(String[]::new))
                .commandListHeading("")
                .footerHeading("%nExamples:%n")
                .footer(lines.stream()
                        .filter(line -> line.startsWith("$"))
                        .map(line -> " " + line.substring(1))
                        .toArray(String[]::new))
                .sectionMap()
                .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> groups(command.subcommands()));
        return spec;
    }

    private static boolean isHidden(Option option) {
        Setting setting = option.setting();
        return setting != null && setting.isTuning();
    }

    private static void add(CommandSpec spec, Option option) {
        String[] help = escaped(option.help()).lines().toArray(String[]::new);
        Setting setting = option.setting();
        if (option.name().isEmpty()) {
            spec.addPositional(PositionalParamSpec.builder()
                    .paramLabel(option.label())
                    .arity(option.required() ? "1" : "0..1")
                    .description(help)
                    .build());
        } else if (option.label().isEmpty()) {
            spec.addOption(OptionSpec.builder(option.name()).description(help).build());
        } else {
            spec.addOption(OptionSpec.builder(option.name())
                    .paramLabel(option.label())
                    .type(String.class)
                    .arity(setting != null && setting.isBoolean() ? "0..1" : "1")
                    .required(option.required())
                    .description(help)
                    .build());
        }
    }

    /** The commands with their summaries, under the headings of their groups. */
    private static String groups(List<Command> commands) {
        StringBuilder text = new StringBuilder();
        String group = "";
        for (Command command : commands) {
            text.append(command.group().equals(group) ? "" : "\n" + command.group() + ":\n");
            text.append(
                    String.format("  %-10s %s\n", command.name(), command.help().split("\n", 2)[0]));
            group = command.group();
        }
        return text.toString();
    }

    /** picocli treats descriptions as format strings. */
    private static String escaped(String text) {
        return text.replace("%", "%%");
    }
}
