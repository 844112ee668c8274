package io.onlink.feature.grants.command.token;

import io.onlink.base.build.Version;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.core.status.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A test login as root to this host's own sshd, as a new host would make it with a join token. The login uses a
 * temporary key, whose forced command only prints the version of Onlink.
 *
 * @param address an IPv4 address of this host
 * @param port the TCP port of sshd
 */
record TrialLogin(String address, int port, SshKey hostKey) {
    /** The advice after a failed trial login. Onlink cannot know the cause, so the text says where to look. */
    static final String ADVICE = "sshd must run the forced commands of root's keys, as with 'PermitRootLogin"
            + " forced-commands-only'. Its log may name the cause: journalctl -e -t sshd -t sshd-session";

    private static final int MAX_QUOTED = 200;
    private static final int SSH_FAILED = 255;

    /** Tries the login, and returns what went wrong. Returns nothing if sshd has run this version of Onlink. */
    Optional<String> failure(AuthorizedKeys keys) throws ExitException {
        Programs.Result login;
        try (TemporaryKey key = TemporaryKey.generate()) {
            String line = "restrict,command=\"onlink --version\" " + key.publicKey() + " " + JoinToken.MARK + " trial";
            keys.add(line);
            try {
                login = logIn(key.directory());
            } finally {
                keys.disable(one -> one.strip().equals(line), AuthorizedKeys.EMPTY_COMMENT);
            }
        }
        if (login.succeeded() && login.output().contains(Version.read().toString())) {
            return Optional.empty();
        }
        String output = Problem.printable(login.output().replaceAll("\\s+", " "));
        return Optional.of("a trial login as root at " + address + ":" + port
                + (login.succeeded() ? " has not run this version of onlink; it printed \"" : " has failed with \"")
                + output.substring(Math.max(0, output.length() - MAX_QUOTED)) + "\"");
    }

    private Programs.Result logIn(Path directory) throws ExitException {
        HostFiles.writeSecret(directory.resolve("known_hosts"), "inviter " + hostKey + "\n");
        List<String> command = new ArrayList<>(List.of("ssh", "-nT", "-F", "/dev/null", "-i", directory + "/key"));
        for (String option : List.of(
                "Port=" + port,
                "IdentitiesOnly=yes",
                "BatchMode=yes",
                "LogLevel=ERROR",
                "ConnectTimeout=20",
                "StrictHostKeyChecking=yes",
                "HostKeyAlias=inviter",
                "UpdateHostKeys=no",
                "UserKnownHostsFile=" + directory + "/known_hosts")) {
            command.add("-o" + option);
        }
        command.add("root@" + address);
        try {
            return Programs.run(command.toArray(String[]::new));
        } catch (NoAnswerException e) {
            return new Programs.Result(SSH_FAILED, e.text());
        }
    }
}
