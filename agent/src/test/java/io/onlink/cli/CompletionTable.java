package io.onlink.cli;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.config.Listen;
import io.onlink.base.config.Setting;
import io.onlink.cli.admin.ForgetCommand;
import io.onlink.command.call.Command;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import io.onlink.feature.rotation.command.RotationCommands;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the shell function that knows all commands, flags and values. The scripts in {@code deploy/completion} call it. */
final class CompletionTable {
    private static final String FILES = ":files";
    private static final Set<Option> HOSTS =
            Set.of(Options.HOST, Options.PEER, Options.PINGED, Options.OWNER, Options.ADDRESS, RotationCommands.MEMBER);

    /** A shell command for each key: a command for its arguments, a command and a dash for its flags, or a flag for its values. */
    private final Map<String, String> cases = new TreeMap<>();

    private CompletionTable() {}

    static String of(Command root) {
        CompletionTable table = new CompletionTable();
        table.add(root.name(), root);
        Stream.of(Setting.values())
                .forEach(one ->
                        table.cases.put(one.flag(), print(isFile(one.placeholder()) ? Stream.of(FILES) : values(one))));
        return table.cases.entrySet().stream()
                .map(one -> "    '" + one.getKey() + "') " + one.getValue() + " ;;\n")
                .collect(
                        Collectors.joining("", "_onlink_table() {\n  case $1 in\n", "    *) return 1 ;;\n  esac\n}\n"));
    }

    private void add(String name, Command command) {
        cases.put(name, print(command.subcommands().stream().map(Command::name)));
        cases.put(name + " -", print(Help.spec(command).options().stream().map(option -> option.longestName())));
        command.subcommands().forEach(one -> add(name + " " + one.name(), one));
        for (Option option : command.options()) {
            if (!option.label().isEmpty()) {
                cases.put(
                        option.name().isEmpty() ? name : option.name(),
                        HOSTS.contains(option)
                                ? "_onlink_hosts"
                                : option.equals(ForgetCommand.HOSTS) ? "_onlink_gone" : print(values(option)));
            }
        }
    }

    private static String print(Stream<String> words) {
        String all = words.collect(Collectors.joining(" "));
        return all.isEmpty() ? "true" : "printf '%s\\n' " + all;
    }

    private static boolean isFile(String label) {
        return label.matches("FILE|DIR|PATH");
    }

    private static Stream<String> values(Option option) {
        Stream<String> keys =
                Stream.of(Setting.values()).filter(one -> one != Setting.CONFIG).map(Setting::key);
        return switch (option.label()) {
            case "KEY=VALUE..." -> keys.map(key -> key + "=");
            case "KEY...", "KEY" -> keys;
            case "FORMAT" -> Stream.of("text", "json");
            case "RUNTIME" -> Stream.of("docker", "podman", "cni");
            default -> isFile(option.label()) ? Stream.of(FILES) : Stream.empty();
        };
    }

    /** The words that a setting takes. Numbers and addresses are left out. */
    static Stream<String> values(Setting setting) {
        Stream<String> listed = switch (setting) {
            case ENCRYPT -> words(Config.Encrypt.values());
            case ACCESS -> words(Config.AccessMode.values());
            case NEXTHOPS -> words(Config.Nexthops.values());
            case GUARD -> words(Config.PacketGuard.values());
            case ON_STOP -> words(Config.OnStop.values());
            case LOG_FORMAT -> words(Config.LogFormat.values());
            case LOG_LEVEL -> words(Config.LogLevel.values());
            case DIRECT -> words(CarrierSettings.Direct.values());
            case UDP -> words(CarrierSettings.Udp.values());
            case WIREGUARD -> words(CarrierSettings.WireGuard.values());
            case RELAY -> words(CarrierSettings.Relay.values());
            case LINKS -> words(CarrierSettings.Links.values());
            case MODE -> words(CarrierSettings.Mode.values());
            case PUBLIC_IP -> Stream.of("auto", "shared");
            case HTTP -> Stream.of("off", Listen.METRICS.toString());
            case BRIDGE -> Stream.of("none");
            case TOS -> Stream.of("inherit");
            default -> setting.isBoolean() ? Stream.of("true", "false") : Stream.empty();
        };
        Stream<String> usual = Stream.of(setting.defaultText().split(" (if|with) ", 2)[0])
                .filter(word -> word.matches("[a-z][a-z0-9-]*"));
        return Stream.concat(listed, usual).distinct();
    }

    private static Stream<String> words(Enum<?>[] constants) {
        return Stream.of(constants)
                .map(one -> one.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    }
}
