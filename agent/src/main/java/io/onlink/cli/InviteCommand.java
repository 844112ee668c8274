package io.onlink.cli;

import io.onlink.config.AgentLocation;
import io.onlink.config.ConfigException;
import io.onlink.config.ConfigReader;
import io.onlink.config.IoErrors;
import io.onlink.config.Setting;
import io.onlink.config.StartupException;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.mesh.grant.Authority;
import io.onlink.mesh.grant.Grant;
import io.onlink.mesh.grant.GrantToken;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** {@code onlink invite}: prints an {@link Invitation} to the mesh of this host. */
final class InviteCommand {
    /** The directory with the authority's private key. */
    static final String AUTHORITY = "--authority";

    /** Settings of the new host that can be given. With a grant, name and node IP are required. */
    static final List<Setting> OF_NEW_HOST = List.of(Setting.NODE_NAME, Setting.NODE_IP, Setting.SUBNET);

    private final PrintStream out;

    InviteCommand(PrintStream out) {
        this.out = out;
    }

    void run(List<String> words, Map<String, String> environment) throws ConfigException, StartupException {
        List<String> flags = new ArrayList<>(words);
        String authority = OnlinkCommand.take(flags, AUTHORITY, "");
        Map<Setting, String> host = new EnumMap<>(Setting.class);
        for (Setting setting : OF_NEW_HOST) {
            String value = setting == Setting.SUBNET
                    ? takeList(flags, setting.flag())
                    : OnlinkCommand.take(flags, setting.flag(), "");
            if (!value.isEmpty()) {
                host.put(setting, value);
            }
        }
        AgentLocation agent = new ConfigReader().location(OnlinkCommand.flagsOf(Help.INVITE), flags, environment);

        List<String> settings = new ArrayList<>();
        Map<Setting, String> files = new EnumMap<>(Setting.class);
        for (String line : askForMesh(agent).lines().toList()) {
            Optional<Setting> file = Invitation.file(line);
            if (file.isPresent()) {
                files.put(file.get(), HostFiles.read(Path.of(line.substring(line.indexOf('=') + 1))));
            } else {
                settings.add(line);
            }
        }
        files.computeIfPresent(Setting.KEY_FILE, (any, text) -> String.join("\n", HostFiles.keys(text)) + "\n");
        if (!authority.isEmpty()) {
            files.put(
                    Setting.GRANT,
                    grant(Path.of(authority), host, settings, files).base64() + "\n");
        } else if (files.containsKey(Setting.AUTHORITY)) {
            throw new StartupException(
                    StartupException.CONFIG,
                    "hosts need a grant in this mesh; give the authority's directory and the new host:"
                            + " --authority DIR --node-name NAME --node-ip ADDRESS");
        }
        host.forEach((setting, value) -> {
            settings.removeIf(shared -> shared.startsWith(setting.key() + "="));
            for (String one : value.split(",", -1)) {
                settings.add(setting.key() + "=" + one);
            }
        });
        out.println("# This is as secret as the mesh key: whoever has it can join the mesh.");
        out.println("# On the new host, run 'onlink join' and paste it.");
        out.println(new Invitation(settings, files).text());
    }

    /** Removes a flag that may be repeated. Returns its values, separated by commas. */
    private static String takeList(List<String> words, String flag) {
        StringJoiner values = new StringJoiner(" ");
        for (int i = 0; i < words.size(); ) {
            String word = words.get(i);
            if (word.equals(flag) || word.startsWith(flag + "=")) {
                int end = Math.min(words.size(), i + (word.equals(flag) ? 2 : 1));
                values.add(OnlinkCommand.take(words.subList(i, end), flag, ""));
            } else {
                i++;
            }
        }
        return values.toString().strip().replaceAll("[\\s,]+", ",");
    }

    /** Asks the agent for {@code KEY=VALUE} lines with the settings that all hosts share, and the paths of its files. */
    private static String askForMesh(AgentLocation agent) throws StartupException {
        try {
            ControlClient.Reply reply = new ControlClient(agent.socket()).request("GET", "/v1/mesh");
            if (reply.status() == 200) {
                return reply.body();
            }
            throw new StartupException(
                    StartupException.UNAVAILABLE,
                    "the agent answers with status " + reply.status() + "; restart it if it is of an older version");
        } catch (IOException e) {
            throw new StartupException(StartupException.UNAVAILABLE, OnlinkCommand.noAnswer(agent, "GET", e));
        }
    }

    /** A grant for the new host. Without a subnet of its own it may have any in the overlay. */
    private static GrantToken grant(
            Path directory, Map<Setting, String> host, List<String> settings, Map<Setting, String> files)
            throws StartupException {
        String overlay = Setting.OVERLAY_CIDR.key() + "=";
        List<String> subnets = host.containsKey(Setting.SUBNET)
                ? List.of(host.get(Setting.SUBNET).split(",", -1))
                : settings.stream()
                        .filter(setting -> setting.startsWith(overlay))
                        .map(setting -> setting.substring(overlay.length()))
                        .toList();
        if (!host.containsKey(Setting.NODE_NAME) || !host.containsKey(Setting.NODE_IP) || subnets.isEmpty()) {
            throw new StartupException(
                    StartupException.CONFIG,
                    "a grant is for one host; describe it with --node-name NAME --node-ip ADDRESS"
                            + (subnets.isEmpty() ? " --subnet PREFIX" : ""));
        }
        try {
            GrantToken grant = AuthorityCommand.sign(
                    directory,
                    new Grant(
                            host.get(Setting.NODE_NAME),
                            List.of(Ipv4.parse(host.get(Setting.NODE_IP))),
                            subnets.stream().map(Prefix::parse).toList()));
            String signers = files.getOrDefault(Setting.AUTHORITY, "");
            if (!signers.isEmpty() && Authority.parse(signers).verify(grant).grant() == null) {
                throw new IllegalArgumentException(directory + " is not the authority of this mesh");
            }
            return grant;
        } catch (IOException e) {
            throw new StartupException(StartupException.CONFIG, directory + ": " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            throw new StartupException(StartupException.CONFIG, String.valueOf(e.getMessage()));
        }
    }
}
