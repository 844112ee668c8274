package io.onlink.cli.token;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.cli.system.HostFiles;
import io.onlink.cli.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** This record is a new SSH key pair in a private directory of {@code /run}, so that it never reaches the disk. */
record TemporaryKey(Path directory) implements AutoCloseable {
    static TemporaryKey generate() throws ExitException {
        if (!Programs.exists("ssh-keygen") || !Programs.exists("ssh")) {
            throw ExitException.unavailable("a token needs ssh and ssh-keygen; install the client of OpenSSH");
        }
        try {
            TemporaryKey key = new TemporaryKey(Files.createTempDirectory(Path.of("/run"), "onlink-token"));
            Programs.Result result =
                    Programs.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key.directory + "/key");
            if (!result.succeeded()) {
                key.close();
                throw ExitException.unavailable("cannot create an SSH key: " + result.output());
            }
            return key;
        } catch (IOException e) {
            throw ExitException.unavailable("cannot create an SSH key in /run: " + IoErrors.text(e));
        }
    }

    SshKey publicKey() throws ExitException {
        return SshKey.parse(HostFiles.read(directory.resolve("key.pub"))).orElseThrow();
    }

    String privateKey() throws ExitException {
        return HostFiles.read(directory.resolve("key"));
    }

    /** Logs in as root with this key, as a new host would, and returns the result of the forced command. */
    Programs.Result logIn(String address, int port, SshKey hostKey) throws ExitException {
        HostFiles.writeSecret(directory.resolve("known_hosts"), "inviter " + hostKey + "\n");
        List<String> command = new ArrayList<>(List.of("ssh", "-nT", "-F", "/dev/null", "-i", directory + "/key"));
        for (String option : List.of(
                "Port=" + port,
                "IdentitiesOnly=yes",
                "BatchMode=yes",
                "LogLevel=ERROR",
                "ConnectTimeout=30",
                "StrictHostKeyChecking=yes",
                "HostKeyAlias=inviter",
                "UpdateHostKeys=no",
                "UserKnownHostsFile=" + directory + "/known_hosts")) {
            command.add("-o" + option);
        }
        command.add("root@" + address);
        return Programs.run(command.toArray(String[]::new));
    }

    @Override
    public void close() throws ExitException {
        HostFiles.deleteTree(directory);
    }
}
