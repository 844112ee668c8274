package io.onlink.feature.grants.command.token;

import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The port and the host keys of this host's sshd.
 *
 * @param settings the lines that {@code sshd -T} prints; none if that command fails, and then OpenSSH's defaults count
 */
record SshServer(List<String> settings) {
    /** Asks sshd for its settings. Old versions need {@code -C} if sshd_config has a Match block. */
    static SshServer read() {
        Programs.Result result = Programs.run("sshd", "-T", "-C", "user=root,host=localhost,addr=127.0.0.1");
        return new SshServer(result.succeeded() ? result.output().lines().toList() : List.of());
    }

    private List<String> values(String keyword) {
        return settings.stream()
                .map(line -> line.split(" ", 2))
                .filter(words -> words.length == 2 && words[0].equalsIgnoreCase(keyword))
                .map(words -> words[1])
                .toList();
    }

    /** Returns the TCP port on which sshd listens at this IPv4 address, or else its setting Port, or else 22. */
    int port(String address) {
        for (String socket : values("listenaddress")) {
            String[] words = socket.split("[: ]", -1);
            if (words[0].equals(address) || words[0].equals("0.0.0.0")) {
                return Integer.parseInt(words[1]);
            }
        }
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
                SshKey.parse(HostFiles.readUtf8(file)).ifPresent(keys::add);
            }
        }
        keys.sort(Comparator.comparingInt(key -> key.base64().length()));
        return keys;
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
}
