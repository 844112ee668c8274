package io.onlink.feature.services.command.containers;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.base.http.Tree;
import io.onlink.base.thread.Worker;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.Programs;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.feature.workload.Network;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.StandardProtocolFamily;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Reads Docker's containers through the Engine API on its socket. It speaks HTTP/1.0 (RFC 1945), so that a body is
 * plain JSON that ends with the connection. The paths have no API version, so each daemon uses its own version.
 */
final class DockerSource implements ContainerSource {
    /** A pass waits this long for Docker's answer about one container. Docker usually needs a few milliseconds. */
    private static final Duration PATIENCE = Duration.ofMillis(100);

    /** This file remembers Docker's option {@code live-restore} for the time in which Docker cannot be asked. */
    private static final Path LIVE_RESTORE = ResolverFiles.DIRECTORY.resolve("docker.live-restore");

    private static final String EVENTS = """
            {"event": ["create", "start", "restart", "kill", "die", "rename", "connect", "disconnect", \
            "health_status", "pause", "unpause", "reload"]}""";

    private static final String INSPECT = "/containers/[0-9a-f]+/json";

    private final StopSignals signals = new StopSignals();
    private final Worker deadlines = new Worker("docker-deadlines");
    private final Path socket;
    private final Duration deadline;

    DockerSource(Path socket, Duration deadline) {
        this.socket = socket;
        this.deadline = deadline;
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    public Object fingerprint() {
        return List.of(
                socket.toFile().lastModified(),
                Path.of("/run/docker.pid").toFile().lastModified());
    }

    @Override
    public boolean isAvailable() {
        try {
            // The package podman-docker makes the socket a link to that of Podman.
            if (socket.toRealPath().toString().contains("podman")) {
                return false;
            }
        } catch (IOException missing) {
            return false;
        }
        // Do not connect if only docker.socket is active: socket activation would start a Docker that the user stopped.
        List<String> states = Programs.run("systemctl", "is-active", "docker.service", "docker.socket")
                .output()
                .lines()
                .toList();
        boolean stopped = states.size() == 2 && !states.get(0).matches("active|activating|reloading");
        if (stopped && states.get(1).equals("active")) {
            return false;
        }
        // Try to connect, because a stopped docker.socket leaves its file behind.
        try (SocketChannel channel = connect(new AtomicBoolean())) {
            return channel.isConnected();
        } catch (ClosedChannelException late) {
            throw new NoAnswerException("Docker", deadline);
        } catch (IOException refused) {
            return false;
        }
    }

    @Override
    public boolean keepsContainers() {
        try {
            return HostFiles.readUtf8(LIVE_RESTORE).strip().equals("true");
        } catch (ExitException unknown) {
            return false;
        }
    }

    @Override
    public void read(LastAnswers answers) throws IOException {
        // Docker makes this list without locking the containers, so a busy container cannot delay it.
        List<Tree> all = get("/containers/json").list();
        Set<String> projects = all.stream()
                .filter(DockerSource::isInNetwork)
                .map(one -> Container.Labels.of(one.at("Labels")).project())
                .filter(project -> !project.isEmpty())
                .collect(Collectors.toSet());
        List<String> ids = new ArrayList<>();
        for (Tree entry : all) {
            Container.Labels labels = Container.Labels.of(entry.at("Labels"));
            boolean matters = isInNetwork(entry) || !labels.services().isEmpty() || projects.contains(labels.project());
            if (matters && entry.text("Id").matches("[0-9a-f]+")) {
                ids.add(entry.text("Id"));
            }
        }
        answers.keepOnly(ids);
        for (String id : ids) {
            answers.ask(id, PATIENCE, () -> {
                Tree json = get("/containers/" + id + "/json");
                return Container.parse(json, signals.hasStopSignal(json)).toList();
            });
        }
    }

    private static boolean isInNetwork(Tree entry) {
        return entry.at("NetworkSettings", "Networks", Network.NAME).value() != null;
    }

    @Override
    public void followEvents(Runnable trigger) throws IOException {
        AtomicBoolean answered = new AtomicBoolean();
        try (BufferedReader events =
                open("/events?filters=" + URLEncoder.encode(EVENTS, StandardCharsets.UTF_8), answered)) {
            answered.set(true);
            signals.clear();
            trigger.run();
            noteLiveRestore();
            for (String line = events.readLine(); line != null; line = events.readLine()) {
                Tree event = Tree.parse(line.getBytes(StandardCharsets.UTF_8));
                signals.follow(event);
                trigger.run();
                if (event.text("Action").equals("reload")) {
                    noteLiveRestore();
                }
            }
        }
    }

    private void noteLiveRestore() throws IOException {
        try {
            HostFiles.update(LIVE_RESTORE, get("/info").isTrue("LiveRestoreEnabled") + "\n");
        } catch (ExitException e) {
            throw new IOException(e.text(), e);
        }
    }

    private Tree get(String path) throws IOException {
        try (BufferedReader body = open(path, new AtomicBoolean())) {
            StringBuilder text = new StringBuilder();
            for (String line = body.readLine(); line != null; line = body.readLine()) {
                text.append(line);
            }
            Tree json = Tree.parse(text.toString().getBytes(StandardCharsets.UTF_8));
            if (json.value() == null) {
                throw new IOException("the answer to " + path + " is no JSON");
            }
            return json;
        } catch (ClosedChannelException late) {
            throw new NoAnswerException("Docker", deadline);
        }
    }

    /**
     * Sends a GET request, and returns the body of the answer. An HTTP error throws, except for {@link #INSPECT}, so
     * that one vanished container does not hide the others.
     */
    private BufferedReader open(String path, AtomicBoolean answered) throws IOException {
        SocketChannel channel = connect(answered);
        BufferedReader in =
                new BufferedReader(new InputStreamReader(Channels.newInputStream(channel), StandardCharsets.UTF_8));
        try {
            channel.write(StandardCharsets.US_ASCII.encode("GET " + path + " HTTP/1.0\r\nHost: docker\r\n\r\n"));
            String line = in.readLine();
            if (line == null || !line.matches("HTTP/1\\.[01] " + (path.matches(INSPECT) ? "" : "200") + ".*")) {
                throw new IOException("Docker has answered " + path + " with: " + line);
            }
            while (line != null && !line.isEmpty()) {
                line = in.readLine();
            }
            return in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** Returns a connection that is closed at the deadline, unless {@code answered} is set by then. */
    private SocketChannel connect(AtomicBoolean answered) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        deadlines.after(deadline, () -> {
            try {
                if (!answered.get()) {
                    channel.close();
                }
            } catch (IOException e) {
                // The channel counts as closed anyway.
            }
        });
        channel.connect(UnixDomainSocketAddress.of(socket));
        return channel;
    }
}
