package io.onlink.host.workload;

import io.onlink.inet.Ip;
import io.onlink.status.Code;
import io.onlink.status.Problem;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads the directories that CNI runtimes and plugins use. One that cannot be read counts as empty. */
public final class CniFiles {
    /** Name of our file in the directory of the setting {@code cni}. */
    public static final String CONFLIST = "10-onlink.conflist";

    /** State of the plugin host-local. In /run, so that containers that ended with a power failure keep no address. */
    static final Path IPAM = Path.of("/run/cni/networks");

    /** Has a file for each reserved address. */
    static final Path RESERVED = IPAM.resolve(Network.NAME);

    private CniFiles() {}

    /** Configurations of other networks. containerd and CRI-O use only the first file by name. */
    public static List<Problem> others(Path directory) {
        return names(directory).stream()
                .filter(name -> name.matches(".*\\.(conf|conflist|json)") && !name.equals(CONFLIST))
                // Multus comes first on purpose, and passes the work to the next file.
                .filter(name -> !name.contains("multus"))
                .map(name -> name.compareTo(CONFLIST) < 0
                        ? Code.WORKLOAD
                                .error(directory.resolve(name) + " sorts before " + CONFLIST
                                        + ", so new pods use that network")
                                .advise("uninstall it and delete the file")
                        : Code.WORKLOAD
                                .note(directory.resolve(name) + " is used for new pods whenever " + CONFLIST
                                        + " is missing")
                                .advise("delete it if it is a leftover"))
                .toList();
    }

    /** The addresses that host-local has reserved in its directory of one network. */
    static List<Ip> reserved(Path directory) {
        List<Ip> addresses = new ArrayList<>();
        for (String name : names(directory)) {
            try {
                addresses.add(Ip.parse(name));
            } catch (IllegalArgumentException e) {
                // The plugin's lock, or its note of the last address.
            }
        }
        return addresses;
    }

    private static List<String> names(Path directory) {
        File[] files = directory.toFile().listFiles(File::isFile);
        return files == null
                ? List.of()
                : Arrays.stream(files).map(File::getName).sorted().toList();
    }
}
