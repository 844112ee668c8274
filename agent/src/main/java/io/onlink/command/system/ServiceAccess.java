package io.onlink.command.system;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the systemd service can read its files. It is not root, and its sandbox hides some directories. */
public final class ServiceAccess {
    /** The service's options ProtectHome and PrivateTmp hide these directories (systemd.exec(5)). */
    private static final List<String> HIDDEN = List.of("/home", "/root", "/run/user", "/tmp", "/var/tmp");

    private static final String MOVE = "keep the file in /etc/onlink";

    private ServiceAccess() {}

    /**
     * Returns a problem if the service cannot read the settings file, the authority's key or the grant. Returns nothing
     * if it can, or if it does not use this settings file.
     */
    public static Optional<Problem> problem(Config config) {
        Path settings = Path.of(config.text(Setting.CONFIG));
        return settings.equals(ConfigReader.DEFAULT_FILE)
                        && Service.state("User").equals(Service.NAME)
                ? Stream.of(Optional.of(settings), config.authority(), config.grant())
                        .flatMap(file -> file.flatMap(ServiceAccess::problem).stream())
                        .findFirst()
                : Optional.empty();
    }

    private static Optional<Problem> problem(Path file) {
        String start = "the service cannot read " + file + ", because ";
        try {
            Path real = file.toRealPath();
            if (HIDDEN.stream().anyMatch(real::startsWith)) {
                Problem hidden = Code.SETTINGS.error(start + "its sandbox hides " + real.getParent());
                return Optional.of(
                        Files.isSymbolicLink(file)
                                ? hidden.run(
                                        "to replace the link by a copy",
                                        "cp --remove-destination " + word(real) + " " + word(file) + " && chmod a+r "
                                                + word(file))
                                : hidden.advise(MOVE));
            }
            List<Path> closed = new ArrayList<>();
            for (Path part = real; part != null; part = part.getParent()) {
                if (isClosed(part)) {
                    closed.add(part);
                }
            }
            boolean ours = closed.stream()
                    .allMatch(part -> part.equals(real) || part.equals(ConfigReader.DEFAULT_FILE.getParent()));
            String command =
                    closed.stream().map(ServiceAccess::word).collect(Collectors.joining(" ", "chmod a+rX ", ""));
            return closed.stream()
                    .findFirst()
                    .map(first -> Code.SETTINGS.error(
                            start + "it does not run as root, and the mode of " + first + " excludes other users"))
                    .map(problem ->
                            ours ? problem.run("the file has no secret, so run", command) : problem.advise(MOVE));
        } catch (IOException e) {
            // The validation of the settings already reports a missing file.
            return Optional.empty();
        }
    }

    /**
     * Returns whether the mode of this file or directory shuts the service out. Access for a group other than root
     * counts as open, because a systemd drop-in may add the service to that group.
     */
    private static boolean isClosed(Path path) throws IOException {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
        boolean directory = Files.isDirectory(path);
        boolean byGroup = !Files.getAttribute(path, "unix:gid").equals(0)
                && mode.contains(directory ? PosixFilePermission.GROUP_EXECUTE : PosixFilePermission.GROUP_READ);
        boolean byOwner = Files.getOwner(path).getName().equals(Service.NAME)
                && mode.contains(directory ? PosixFilePermission.OWNER_EXECUTE : PosixFilePermission.OWNER_READ);
        return !byOwner
                && !byGroup
                && !mode.contains(directory ? PosixFilePermission.OTHERS_EXECUTE : PosixFilePermission.OTHERS_READ);
    }

    private static String word(Path path) {
        return Problem.word(path.toString());
    }
}
