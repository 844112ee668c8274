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
                # To copy the key from a running mesh, run 'onlink key save' first.

                # Two or three hosts that stay, by IPv4 address or DNS name. The seeds themselves get the same list.
                seed: [seed1.example.net, seed2.example.net]

                # The addresses of the mesh. No other network of your hosts may use them. Each host chooses a free /24.
                overlay-cidr: 10.50.0.0/16
                overlay-unreachable: true
                subnet: auto

                # A bridge for containers, which can also reach networks outside the mesh.
                bridge: mybr0
                masquerade: true
                forward-rules: true

                # Where a network drops tunnel packets, hosts use WireGuard or a third host.
                wireguard: auto
                relay: auto

                # Prometheus reads the metrics and the list of hosts here. So can anyone else who reaches this port.
                # Without this line, they are served on loopback only.
                http: node-ip:5115

                # 'onlink key rotate' and 'onlink remove' may change the mesh key.
                # Set this to false if Ansible or another tool writes the key file: it would give new hosts a retired key.
                accept-keys: true


                # All other settings, with their defaults. 'onlink agent --help --all' says how to choose a value.
                # A flag (--mtu) overrides the environment (ONLINK_MTU), which overrides this file.
                """;
        return start
                + Arrays.stream(Setting.values())
                        .filter(setting -> setting.inFile()
                                && setting != Setting.SEED
                                && setting != Setting.HTTP
                                && setting.recommended().isEmpty())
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
