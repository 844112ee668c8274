package io.onlink.cli.admin;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.Answers;
import io.onlink.command.system.Compose;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code onlink monitoring DIR}: writes the files of Prometheus and Grafana for this mesh. The build puts {@code grafana/} into the jar. */
public final class MonitoringCommand {
    /** Compose finds the containers of an earlier start by this name. docker-compose 1 refuses it in the file. */
    private static final String PROJECT = "onlink-monitoring";

    private static final String RULES = "onlink.rules.yml";
    private static final List<String> DASHBOARDS = List.of("mesh", "node", "peers", "gossip");

    /** Where the files in the repository link to, and where Prometheus serves the runbooks of this directory. */
    private static final String RUNBOOKS = "https://onlink.example/grafana/runbooks";

    private static final String SERVED_RUNBOOKS = "http://127.0.0.1:9090/user";
    private static final List<Integer> PORTS = List.of(9090, 3000);
    private static final String TARGETS = "http://172.16.0.1:5115/targets";

    private MonitoringCommand() {}

    public static int run(Invocation call) throws ConfigException, ExitException {
        String given = call.value(Options.OUTPUT, "");
        if (given.isEmpty()) {
            throw ExitException.config("monitoring: the directory is missing; give one, such as /srv/monitoring");
        }
        Path directory = Path.of(given);
        boolean isNew = !Files.exists(directory.resolve("compose.yaml"));
        boolean yes = call.has(Options.YES);
        Notifications notifications = Notifications.of(call, directory);
        boolean addsAlertmanager =
                notifications.kind() == Notifications.Kind.WEBHOOK && !Files.exists(directory.resolve("alertmanager"));
        AgentClient agent = AgentLookup.find(call);
        Answers.Targets targets = agent.targets();
        Optional<String> name = SeedName.forDiscovery(call, agent);
        String url = name.map(host ->
                        "http://" + host + targets.url().substring(targets.url().lastIndexOf(':')))
                .orElse(targets.url());
        Map<String, String> files = files(url);
        notifications.addTo(files, MonitoringCommand::resource);
        List<String> different = files.entrySet().stream()
                .filter(file -> differs(directory.resolve(file.getKey()), file.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        String what = directory + " has other versions of " + Problem.some(different);
        if (!different.isEmpty()
                && !yes
                && !Questions.atTerminal(call.streams(), false).confirm(what + ". Replace them?")) {
            throw new ExitException(1, what + "; nothing was changed. To replace them, add --yes");
        }
        for (Map.Entry<String, String> file : files.entrySet()) {
            Notifications.write(directory, file.getKey(), file.getValue());
        }
        Stream.concat(
                        isNew ? PORTS.stream() : Stream.empty(),
                        addsAlertmanager ? Stream.of(Notifications.PORT) : Stream.empty())
                .filter(MonitoringCommand::isInUse)
                .forEach(port -> call.streams()
                        .err()
                        .println("onlink: warning: another program uses port " + port
                                + " of this host; stop it, or start the directory on another machine"));
        targets.warnings().forEach(line -> call.streams().err().println("onlink: warning: " + line));
        call.out().println("wrote " + directory + "; Prometheus gets the hosts from " + url);
        call.out()
                .println(name.map(host -> "Keep " + host + " pointed at members of the mesh.")
                        .orElse("If this host leaves the mesh or changes its address, write the directory again."));
        call.out().println(notifications.summary());
        Optional<Compose> compose = Compose.find();
        if (call.isInImage()) {
            call.out()
                    .println("Copy the directory to the host, and start its compose.yaml there as the project "
                            + PROJECT + ".");
        } else if (compose.isEmpty()) {
            call.out().println("No program on this host can start the directory; " + Compose.MISSING + ".");
        } else {
            call.out().println("Start it with this command, then open http://127.0.0.1:3000:");
            String project = "-p " + PROJECT + " -f "
                    + Problem.word(directory.resolve("compose.yaml").toString());
            call.out().println("    " + compose.get().up(project, !different.isEmpty()));
        }
        return call.written(0);
    }

    private static boolean isInUse(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return !socket.isBound();
        } catch (IOException e) {
            return e instanceof BindException;
        }
    }

    private static boolean differs(Path file, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            return Files.exists(file)
                    && (Files.size(file) != bytes.length || !Arrays.equals(Files.readAllBytes(file), bytes));
        } catch (IOException e) {
            return true;
        }
    }

    /** The content of each file by its path in the directory. */
    public static Map<String, String> files(String targets) {
        Map<String, String> files = new LinkedHashMap<>();
        String rules = resource("alerts/" + RULES);
        files.put("compose.yaml", resource("compose.yaml"));
        files.put("prometheus/prometheus.yml", resource("prometheus.yml").replace(TARGETS, targets));
        files.put("prometheus/" + RULES, rules);
        for (String name : List.of("provisioning/datasources/onlink.yaml", "provisioning/dashboards/onlink.yaml")) {
            files.put("grafana/" + name, resource(name));
        }
        DASHBOARDS.stream()
                .map(name -> "dashboards/onlink-" + name + ".json")
                .forEach(name -> files.put("grafana/" + name, resource(name)));
        Pattern.compile("runbooks/\\w+\\.md")
                .matcher(rules)
                .results()
                .forEach(name -> files.put(name.group(), resource(name.group())));
        files.replaceAll((name, text) -> text.replace(RUNBOOKS, SERVED_RUNBOOKS));
        return files;
    }

    private static String resource(String name) {
        try (InputStream in = MonitoringCommand.class.getResourceAsStream("/grafana/" + name)) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
