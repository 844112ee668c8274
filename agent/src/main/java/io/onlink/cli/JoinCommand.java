package io.onlink.cli;

import io.onlink.config.Config;
import io.onlink.config.ConfigException;
import io.onlink.config.Setting;
import io.onlink.config.StartupException;
import io.onlink.crypto.Key;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code onlink join}: reads an {@link Invitation} and makes this host a member of its mesh. */
final class JoinCommand {
    private final Invocation call;
    private final PrintStream out;

    JoinCommand(Invocation call) {
        this.call = call;
        this.out = call.out();
    }

    int run() throws ConfigException, StartupException {
        if (call.flags().stream().anyMatch(flag -> flag.contains(Invitation.START))) {
            throw new StartupException(
                    StartupException.USAGE,
                    "an invitation is secret, but other users can see arguments, and the shell keeps them in its history;"
                            + " run 'onlink join' and paste the invitation");
        }
        AgentStarter starter = new AgentStarter(out);
        HostSettings settings = new HostSettings(call);
        settings.checkPermission();
        Invitation invitation = readInvitation();
        settings.addAll(invitation.settings());
        settings.add(Setting.SUBNET, "auto");
        if (settings.has(Setting.OVERLAY_CIDR)) {
            settings.add(Setting.OVERLAY_UNREACHABLE, "true");
        }
        for (Setting file : List.of(Setting.AUTHORITY, Setting.GRANT)) {
            if (invitation.files().containsKey(file)) {
                settings.add(file, settings.fileOf(file).toString());
            }
        }
        Config config = settings.check();
        boolean member = isMember(config.keyFile(), invitation, settings);
        if (!settings.exist()) {
            starter.checkNoneRuns(config);
            write(invitation, settings, config);
        } else if (member) {
            out.println("this host already has settings for this mesh; " + settings.file() + " was not changed");
        } else {
            throw occupied("this host already has settings", settings, config.keyFile());
        }
        starter.start(settings);
        return call.written(0);
    }

    private Invitation readInvitation() throws StartupException {
        try {
            if (Streams.isTerminal(0)) {
                out.println("Paste the invitation, which 'onlink invite' prints on a host of the mesh:");
            }
            return Invitation.read(call.streams().in());
        } catch (IOException e) {
            throw StartupException.config("cannot read the invitation: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw StartupException.config(String.valueOf(e.getMessage()));
        }
    }

    /** Whether the host has a key of the invitation's mesh. Refuses a host with a key of another mesh. */
    private static boolean isMember(Path keyFile, Invitation invitation, HostSettings settings)
            throws StartupException {
        List<String> present = HostFiles.keys(keyFile);
        List<String> invited = HostFiles.keys(invitation.files().getOrDefault(Setting.KEY_FILE, ""));
        if (present.isEmpty() || invited.isEmpty()) {
            return false;
        }
        if (present.stream().noneMatch(invited::contains)) {
            throw occupied(
                    "the invitation has the key " + fingerprint(invited.get(0)) + ", but this host has settings for"
                            + " another mesh, with the key " + fingerprint(present.get(0)),
                    settings,
                    keyFile);
        }
        return true;
    }

    private static String fingerprint(String key) {
        try {
            return Key.parse(key).fingerprint();
        } catch (IllegalArgumentException e) {
            return "unreadable";
        }
    }

    /** Names the command that removes the settings of another mesh. */
    private static StartupException occupied(String why, HostSettings settings, Path keyFile) {
        String files = Stream.of(
                        settings.file(), keyFile, settings.fileOf(Setting.AUTHORITY), settings.fileOf(Setting.GRANT))
                .filter(Files::exists)
                .map(Path::toString)
                .collect(Collectors.joining(" "));
        return StartupException.config(why
                + ". To replace them, leave the old mesh, then join again: onlink leave; onlink cleanup; rm " + files);
    }

    /** Writes the settings file last, so that an interrupted command can be repeated. */
    private void write(Invitation invitation, HostSettings settings, Config config) throws StartupException {
        for (Setting file : List.of(Setting.AUTHORITY, Setting.GRANT)) {
            String text = invitation.files().get(file);
            Path path = settings.fileOf(file);
            if (text != null) {
                if (Files.exists(path) && !HostFiles.read(path).equals(text)) {
                    throw occupied("this host already has " + path, settings, config.keyFile());
                }
                HostFiles.writePublic(path, text);
                out.println("created " + path);
            }
        }
        String key = invitation.files().get(Setting.KEY_FILE);
        if (key != null && HostFiles.keys(config.keyFile()).isEmpty()) {
            HostFiles.writeSecret(config.keyFile(), key);
            out.println("created " + config.keyFile() + ", the secret key of the mesh");
        }
        settings.write(config);
        out.println("created " + settings.file());
    }
}
