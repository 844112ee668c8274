package io.onlink.base.error;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What this thread may do, so that a refusal gets its true cause.
 *
 * @param root whether its effective user is 0
 * @param netAdmin whether it has CAP_NET_ADMIN
 * @param userNamespace whether it is in another user namespace than the initial one, as in an unprivileged container
 */
public record Privileges(boolean root, boolean netAdmin, boolean userNamespace) {
    /** From {@code linux/capability.h}. */
    private static final int CAP_NET_ADMIN = 12;

    /** Reads the files {@code status} and {@code uid_map}; see proc(5) and user_namespaces(7). */
    public static Privileges read() {
        List<String> status = lines("status");
        return new Privileges(
                status.stream().anyMatch(line -> line.startsWith("Uid:") && line.split("\t", -1)[2].equals("0")),
                status.stream()
                        .anyMatch(line -> line.startsWith("CapEff:")
                                && new BigInteger(line.split("\t", -1)[1], 16).testBit(CAP_NET_ADMIN)),
                lines("uid_map").stream().anyMatch(line -> !line.endsWith(" 4294967295")));
    }

    private static List<String> lines(String file) {
        try {
            return Files.readAllLines(Path.of("/proc/thread-self", file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Why the kernel refuses a change of the network. Advice follows after a semicolon. */
    public String networkDenied() {
        if (netAdmin) {
            return "the kernel refuses this although the process has CAP_NET_ADMIN; "
                    + (userNamespace
                            ? "check whether an unprivileged container may do this"
                            : "check for a denial by SELinux, AppArmor or seccomp");
        }
        return "this process lacks CAP_NET_ADMIN; "
                + (root
                        ? "grant that capability, in a container with --cap-add NET_ADMIN"
                        : "run it as root or grant that capability");
    }

    /** The same for a command that a person has typed. */
    public String commandDenied() {
        return root || netAdmin ? networkDenied() : fileDenied();
    }

    /** The cause and the advice after EACCES for a file. */
    public String fileDenied() {
        return root
                ? "permission denied, also for root; check owner, mode and SELinux label with 'ls -ldZ'"
                : "permission denied; run this command as root";
    }

    /** Why this thread cannot write to an existing directory; empty if it can. */
    public static Optional<String> whyNotWritable(Path directory) {
        try {
            directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE);
            return Optional.empty();
        } catch (AccessDeniedException e) {
            return Optional.of(read().fileDenied());
        } catch (IOException e) {
            return Optional.of(IoErrors.text(e));
        }
    }
}
