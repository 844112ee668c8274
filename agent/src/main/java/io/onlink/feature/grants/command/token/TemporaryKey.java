package io.onlink.feature.grants.command.token;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A new SSH key pair, kept off the disk in a private directory of {@code /run}. Closing it deletes the files. */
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
        return SshKey.parse(HostFiles.readUtf8(directory.resolve("key.pub"))).orElseThrow();
    }

    String privateKey() throws ExitException {
        return HostFiles.readUtf8(directory.resolve("key"));
    }

    @Override
    public void close() throws ExitException {
        HostFiles.deleteTree(directory);
    }
}
