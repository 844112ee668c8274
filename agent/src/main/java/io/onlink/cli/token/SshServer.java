package io.onlink.cli.token;

import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.system.HostFiles;
import io.onlink.cli.system.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * This record describes the sshd of this host.
 *
 * @param settings the lines that {@code sshd -T} prints; none if that command fails, and then OpenSSH's defaults count
 */
record SshServer(List<String> settings) {
    private static final int CONNECT_MILLIS = 3000;

    /** Reads the settings that apply to root at this address. New hosts usually are in the same network. */
    static SshServer read(String client) {
        Programs.Result result = Programs.run("sshd", "-T", "-C", "user=root,host=" + client + ",addr=" + client);
        return new SshServer(result.succeeded() ? result.output().lines().toList() : List.of());
    }

    private List<String> values(String keyword) {
        return settings.stream()
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2 && words[0].equalsIgnoreCase(keyword))
                .map(words -> words[1])
                .toList();
    }

    int port() {
        return values("port").isEmpty() ? 22 : Integer.parseInt(values("port").get(0));
    }

    /** Returns the public host keys, beginning with the shortest, because clouds limit the size of user data. */
    List<SshKey> hostKeys() throws ExitException {
        List<String> files = values("hostkey");
        if (files.isEmpty()) {
            files = Stream.of("ed25519", "ecdsa", "rsa")
                    .map(type -> "/etc/ssh/ssh_host_" + type + "_key")
                    .toList();
        }
        List<SshKey> keys = new ArrayList<>();
        for (String name : files) {
            Path file = Path.of(name.endsWith(".pub") ? name : name + ".pub");
            if (Files.exists(file)) {
                SshKey.parse(HostFiles.read(file)).ifPresent(keys::add);
            }
        }
        keys.sort(Comparator.comparingInt(key -> key.base64().length()));
        return keys;
    }

    /** Returns the setting that keeps out all tokens, and its correction, in words for people. */
    Optional<String> obstacle() {
        if (values("permitrootlogin").contains("no")) {
            return Optional.of("sshd has 'PermitRootLogin no'; change that to forced-commands-only, and reload sshd");
        }
        // A word with a wildcard may cover root.
        List<String> allowed = values("allowusers");
        if (values("denyusers").contains("root")
                || (!allowed.isEmpty() && allowed.stream().noneMatch(user -> user.matches("root(@.*)?|.*[*?].*")))) {
            return Optional.of("sshd keeps root out by AllowUsers or DenyUsers; admit root there, and reload sshd");
        }
        if (values("pubkeyauthentication").contains("no")) {
            return Optional.of("sshd has 'PubkeyAuthentication no'; change that to yes, and reload sshd");
        }
        if (values("authorizedkeysfile").stream().anyMatch(files -> !files.contains(".ssh/authorized_keys"))) {
            return Optional.of("sshd does not read .ssh/authorized_keys; add that file to AuthorizedKeysFile, and"
                    + " reload sshd");
        }
        return Optional.empty();
    }

    /** Returns whether the text is an IPv4 address that a link of this host has. */
    static boolean isOwnAddress(String text) {
        try {
            return NetworkInterface.getByInetAddress(
                            InetAddress.getByAddress(Ipv4.parse(text).bytes()))
                    != null;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns whether a program accepts connections at this TCP port of one of this host's addresses. */
    static boolean listens(String address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }
}
