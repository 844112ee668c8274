package io.onlink.command.system;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Installs, starts and queries the systemd service that runs the agent. */
public final class Service {
    /** The agent writes a file with this name into the directory of the setting {@code cni}. */
    private static final String CNI_FILE = "10-onlink.conflist";

    public static final String NAME = "onlink";

    private static final String ACCESS_UNIT = "onlink-access.service";
    private static final String ACCESS_LINK = "multi-user.target.wants/" + ACCESS_UNIT;
    private static final List<String> UNITS = List.of(
            "onlink.service",
            ACCESS_UNIT,
            "onlink-bridge.service",
            "onlink-containers.service",
            "onlink-dns.service",
            "onlink-key.path",
            "onlink-key.service",
            "onlink-names.path",
            "onlink-names.service",
            "onlink-network.path",
            "onlink-network.service",
            "onlink-subnet.service",
            "onlink-users.service",
            "libpod-.scope.d/onlink.conf");
    private static final Path UNIT_DIRECTORY = Path.of("/etc/systemd/system");
    private static final String CNI_GROUP = "onlink-cni";

    private static final Path FAST_PATH_FILE = UNIT_DIRECTORY.resolve("onlink.service.d/fast-path.conf");
    private static final String FAST_PATH_RIGHTS = """
            # Onlink keeps this file while the setting fast-path is on.
            [Service]
            CapabilityBoundingSet=CAP_BPF
            AmbientCapabilities=CAP_BPF
            SystemCallFilter=bpf
            """;
    /** This text marks an error in a line of the agent's log. */
    private static final String ERROR = " ERROR ";

    private Service() {}

    /** Returns whether the systemd service reads this settings file, now or once the service is installed. */
    public static boolean reads(Path file) {
        return file.equals(ConfigReader.DEFAULT_FILE)
                && (isInstalled() || (runsSystemd() && archive().isPresent()));
    }

    private static boolean runsSystemd() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    public static boolean isInstalled() {
        return runsSystemd() && state("LoadState").equals("loaded");
    }

    /** Returns whether systemd runs the agent, or is trying to start it. */
    public static boolean isActive() {
        return state("ActiveState").matches("activ.*");
    }

    /**
     * Returns the directory into which Onlink's release archive was unpacked. The result is empty if Onlink was not
     * installed from an archive, or if systemd's sandbox may hide that directory from the agent.
     */
    private static Optional<Path> archive() {
        return Optional.ofNullable(System.getProperty("onlink.launcher.home"))
                .filter(home -> home.matches("/(opt|usr|srv)/[\\w./+-]+"))
                .map(Path::of)
                .filter(home -> Files.exists(home.resolve("deploy/systemd/onlink.service")));
    }

    /** Returns a systemd property of the service, or an empty string on a host without systemd. */
    public static String state(String property) {
        Programs.Result result = Programs.run("systemctl", "show", "--property=" + property, NAME);
        return result.succeeded() ? result.output().replaceFirst(".*=", "") : "";
    }

    /** Returns whether the service's last agent process has failed. The next process may already be starting. */
    public static boolean hasFailed() {
        return hasFailed(Programs.run("systemctl", "show", "--property=Result,SubState,NRestarts", NAME)
                .output());
    }

    /**
     * Returns whether this output of {@code systemctl show} indicates that the service has failed. A running service
     * with NRestarts above 0 counts as failed too, because systemd resets Result at each automatic restart.
     */
    static boolean hasFailed(String properties) {
        List<String> lines = properties.lines().toList();
        return lines.stream().anyMatch(line -> line.matches("Result=(?!success).+"))
                || (lines.stream().anyMatch(line -> line.matches("SubState=(running|start.*)"))
                        && lines.stream().anyMatch(line -> line.matches("NRestarts=[1-9].*")));
    }

    /** The state of systemd's attempt to start the agent, as one call of {@code systemctl show} prints it. */
    public record Attempt(String properties) {
        public static Attempt current() {
            return new Attempt(
                    Programs.run("systemctl", "show", "--property=Result,SubState,Job,NRestarts,ExecMainStatus", NAME)
                            .output());
        }

        /** Returns whether this attempt has ended, and is not {@code earlier} still waiting for its restart. */
        public boolean hasEndedSince(Attempt earlier) {
            return hasEnded(properties) && !(properties.contains("auto-restart") && equals(earlier));
        }

        /** Returns an error with systemd's status if the service has failed, unless a user has stopped it since. */
        public Optional<Problem> failure() {
            List<String> lines = properties.lines().toList();
            if (!hasFailed(properties) || (lines.contains("SubState=dead") && hasEnded(properties))) {
                return Optional.empty();
            }
            // systemd resets the result and the status at each attempt, so only the number of restarts may be left.
            String status = lines.stream()
                    .filter(line -> !line.matches("(SubState|Job)=.*|.*=(0|success)"))
                    .sorted(Comparator.reverseOrder())
                    .collect(Collectors.joining(", "));
            return Optional.of(Code.SETTINGS
                    .error("the service fails to start; systemd reports " + status)
                    .run("to see why", "journalctl -u " + NAME + " -n 20"));
        }
    }

    /**
     * Returns whether the agent has stopped or failed. The method queries systemd only once, because the state can
     * change between two queries.
     */
    public static boolean hasEnded() {
        return hasEnded(Programs.run("systemctl", "show", "--property=SubState,Job", NAME)
                .output());
    }

    /**
     * Returns whether this output of {@code systemctl show} indicates that the service has ended. A restart also passes
     * through the state "dead", but it has a pending job.
     */
    static boolean hasEnded(String properties) {
        return properties.lines().noneMatch(line -> line.matches("SubState=(running|start.*|stop.*)|Job=[1-9].*"));
    }

    /** Returns why the service cannot run with these settings and what to do, or nothing if it can run. */
    public static Optional<String> objection(Config config) {
        return Stream.of(Setting.INSECURE, Setting.KEY_FILE, Setting.RUN_DIR, Setting.STATE_DIR)
                .filter(setting -> !config.text(setting).equals(setting.defaultText()))
                .findFirst()
                .map(setting -> setting.key() + ": the systemd service works only with " + setting.defaultText()
                        + "; leave this setting out, or give --config with another file and start the agent yourself");
    }

    /** Installs the units, their user and the command {@code onlink} from the archive, unless the service exists. */
    public static void install(PrintStream out) throws ExitException {
        Path home = archive().orElse(null);
        if (home == null || isInstalled()) {
            return;
        }
        Undo.note(
                "systemd",
                "cd " + UNIT_DIRECTORY + " && rm -f " + String.join(" ", UNITS) + " " + ACCESS_LINK
                        + " && systemctl daemon-reload");
        for (String unit : UNITS) {
            HostFiles.update(
                    UNIT_DIRECTORY.resolve(unit),
                    HostFiles.readUtf8(home.resolve("deploy/systemd/" + unit)).replace("/opt/onlink/", home + "/"));
        }
        HostFiles.link(UNIT_DIRECTORY.resolve(ACCESS_LINK), Path.of("..", ACCESS_UNIT));
        Path command = Path.of("/usr/local/bin/onlink");
        if (!Files.exists(command)) {
            HostFiles.link(command, home.resolve("bin/onlink"));
        }
        Path protocol = Path.of("/etc/iproute2/rt_protos.d/onlink.conf");
        Undo.note("iproute2", "[ -e /usr/libexec/onlink ] || rm -f " + protocol);
        HostFiles.update(protocol, HostFiles.readUtf8(home.resolve("deploy/iproute2-onlink.conf")));
        Programs.step("prepare-service").orThrow("install the service");
        out.println("installed the service " + NAME + " and " + command);
    }

    /**
     * Returns a problem if systemd does not start {@code onlink-access.service} at boot. That unit installs this host's
     * packet filter rules for access from the mesh. If the unit files were copied by hand, the symbolic link that
     * enables the unit is missing.
     */
    public static Optional<Problem> accessProblem() {
        return Programs.run("systemctl", "show", "--property=WantedBy", ACCESS_UNIT)
                        .output()
                        .equals("WantedBy=")
                ? Optional.of(Code.ACCESS
                        .error("a boot writes no access rules while the service is disabled")
                        .run(
                                "install all units of deploy/systemd, and run",
                                "systemctl add-wants multi-user.target " + ACCESS_UNIT))
                : Optional.empty();
    }

    /**
     * Returns the path and content of each systemd configuration file that lets the agent's service write to the
     * directory for CNI configurations, such as /etc/cni/net.d. If the agent chooses its subnet itself, these files
     * also make each boot delete Onlink's CNI configuration, so that containers wait until the agent has a subnet.
     */
    private static Map<Path, String> cniFiles(Config config) {
        Path directory = config.cni().orElse(null);
        if (directory == null) {
            return Map.of();
        }
        String path =
                "\"" + directory.toString().replaceAll("[\"\\\\]", "\\\\$0").replace("%", "%%");
        return Map.of(
                Path.of("/etc/sysusers.d/onlink-cni.conf"),
                "g " + CNI_GROUP + " -\n",
                Path.of("/etc/tmpfiles.d/onlink-cni.conf"),
                "d " + path + "\" 1775 root " + CNI_GROUP + "\n"
                        + (config.autoSubnet().isPresent() ? "r! " + path + "/" + CNI_FILE + "\"\n" : ""),
                UNIT_DIRECTORY.resolve("onlink.service.d/cni.conf"),
                "[Service]\nSupplementaryGroups=" + CNI_GROUP + "\nReadWritePaths=" + path + "\"\n");
    }

    public static boolean lacksCniFiles(Config config) throws ExitException {
        for (Map.Entry<Path, String> file : cniFiles(config).entrySet()) {
            if (!HostFiles.has(file.getKey(), file.getValue())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Lets the agent's systemd service write to the directory for CNI configurations, through a new Unix group.
     * Restarts a running agent, so that its process gets that group.
     */
    public static void allowCni(Config config) throws ExitException {
        if (!lacksCniFiles(config)) {
            return;
        }
        String directory = Problem.word(config.cni().orElseThrow().toString());
        Map<Path, String> files = cniFiles(config);
        String found = Programs.run(
                        "stat", "-c", "%G %a", config.cni().orElseThrow().toString())
                .output();
        List<String> before =
                List.of((found.matches("(?!" + CNI_GROUP + " )[\\w-]+ [0-7]+") ? found : "root 755").split(" ", -1));
        Undo.note(
                "cni",
                "rm -f " + files.keySet().stream().sorted().map(Path::toString).collect(Collectors.joining(" "))
                        + "\nrmdir " + UNIT_DIRECTORY + "/onlink.service.d 2>/dev/null\n[ ! -d " + directory
                        + " ] || { chgrp " + before.get(0) + " " + directory + "; chmod 00" + before.get(1) + " "
                        + directory + "; }\ngroupdel "
                        + CNI_GROUP + " 2>/dev/null\nsystemctl daemon-reload");
        for (Map.Entry<Path, String> file : files.entrySet()) {
            HostFiles.update(file.getKey(), file.getValue());
        }
        String what = "let the service write " + directory;
        Programs.run("systemd-sysusers", "onlink-cni.conf").orThrow(what);
        Programs.run("systemd-tmpfiles", "--create", "onlink-cni.conf").orThrow(what);
        Programs.run("systemctl", "daemon-reload").orThrow(what);
        Programs.run("systemctl", "try-restart", NAME).orThrow(what);
    }

    /** Returns whether the service will run with the fast path. /etc/default/onlink overrides the settings file. */
    private static boolean wantsFastPath(Config config) throws ExitException {
        Path variables = Path.of("/etc/default/onlink");
        boolean wanted = config.fastPath();
        for (String line :
                Files.exists(variables) ? HostFiles.readUtf8(variables).lines().toList() : List.<String>of()) {
            String[] parts = line.split("=", 2);
            if (parts.length == 2 && parts[0].strip().equals(Setting.FAST_PATH.variable())) {
                wanted = parts[1].contains("true");
            }
        }
        return wanted;
    }

    /** Returns whether the service's eBPF rights match the setting: present with the fast path, absent without. */
    public static boolean hasRightsFor(Config config) throws ExitException {
        return wantsFastPath(config) ? HostFiles.has(FAST_PATH_FILE, FAST_PATH_RIGHTS) : !Files.exists(FAST_PATH_FILE);
    }

    /**
     * Gives the service the rights to load eBPF programs if the fast path is on, and takes them away otherwise. Returns
     * whether the rights have changed. Only a new process of the agent gets the new rights.
     */
    public static boolean setRightsFor(Config config) throws ExitException {
        if (hasRightsFor(config)) {
            return false;
        }
        String name = "fast-path";
        Undo.note(
                name,
                "rm -f " + FAST_PATH_FILE + "\nrmdir " + FAST_PATH_FILE.getParent()
                        + " 2>/dev/null\nsystemctl daemon-reload");
        if (wantsFastPath(config)) {
            HostFiles.update(FAST_PATH_FILE, FAST_PATH_RIGHTS);
            Programs.run("systemctl", "daemon-reload").orThrow("let the service load eBPF programs");
        } else {
            Undo.run(name);
        }
        return true;
    }

    /** Starts the service now and at every boot. */
    public static void start() throws ExitException {
        Programs.run("systemctl", "enable", "--now", NAME).orThrow("start the service");
        if (state("ConditionResult").equals("no")) {
            throw ExitException.unavailable(
                    "systemd does not start the service, because a file is missing; see: systemctl status " + NAME);
        }
    }

    /**
     * Returns a suffix for an error message, which quotes the last error in the service's journal. The caller must
     * append nothing to it, because the quoted error can end with a command for the user to copy.
     */
    public static String lastError() {
        return Programs.run("journalctl", "--unit=" + NAME, "--lines=50", "--output=cat")
                .output()
                .lines()
                .filter(line -> line.contains(ERROR) || line.startsWith("onlink: "))
                .reduce((earlier, later) -> later)
                .map(line -> " ('journalctl -u " + NAME + "' has more): "
                        + line.replaceFirst("^.*?" + ERROR + "|^onlink: ", "").strip())
                .orElse("; see 'onlink doctor' and 'journalctl -u " + NAME + "'");
    }
}
