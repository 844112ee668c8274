package io.onlink.base.config;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Generates {@code deploy/onlink.yaml}: the settings that a new host needs, then all others with their defaults. */
final class ExampleFile {
    private static final int WIDTH = 110;

    private ExampleFile() {}

    static String text() {
        String start = """
                # Settings of the Onlink agent, read from /etc/onlink/onlink.yaml. To check the file: onlink config
                # Fill in the seeds, and give every host this file and the same /etc/onlink/key. Hosts can start in any order.

                # A DNS name with the node IPs of two or three hosts, or those addresses. The seeds get the same list.
                seed: [seeds.example.net]


                # All other settings, with their defaults. 'onlink agent --help --all' says how to choose a value.
                # A flag (--mtu) overrides the environment (ONLINK_MTU), which overrides this file.
                """;
        return start
                + Arrays.stream(Setting.values())
                        .filter(setting -> setting.inFile() && setting != Setting.SEED && !setting.isTuning())
                        .map(ExampleFile::entry)
                        .collect(Collectors.joining());
    }

    private static String entry(Setting setting) {
        return "\n" + wrap(setting.help()) + "#" + setting.key() + ": " + value(setting) + "\n";
    }

    private static String value(Setting setting) {
        if (setting == Setting.NODE_NAME) {
            return "a  # default: " + setting.defaultText();
        }
        if (Defaults.DEPENDENT.contains(setting)) {
            String example = switch (setting) {
                case SUBNET -> "auto";
                case OVERLAY_CIDR -> Defaults.OVERLAY.toString();
                case BRIDGE -> Defaults.BRIDGE;
                default -> "true";
            };
            return example + "  # default: " + setting.defaultText();
        }
        List<String> values = setting.defaultValues();
        return setting.repeatable() ? "[" + String.join(", ", values) + "]" : values.get(0);
    }

    private static String wrap(String text) {
        StringBuilder lines = new StringBuilder();
        StringBuilder line = new StringBuilder("#");
        for (String word : text.split(" ", -1)) {
            if (line.length() + 1 + word.length() > WIDTH) {
                lines.append(line).append('\n');
                line = new StringBuilder("#");
            }
            line.append(' ').append(word);
        }
        return lines.append(line).append('\n').toString();
    }
}
