package io.onlink.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.ConfigException;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Json;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.cli.admin.Invitation;
import io.onlink.command.call.Streams;
import io.onlink.command.client.AgentClient;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.JobLines;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.GrantSession;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This class stands in for the agent on the authority's host "a", and for the members that this agent knows. It answers
 * on the control socket and writes the state files, so that tests can run the real commands against it.
 */
final class FakeAgent implements AutoCloseable {
    static final String OVERLAY = "10.50.0.0/16";

    /** A member is live, or else it is gone and expected back. */
    record Member(String name, NodeKey key, Ipv4 address, Prefix subnet, boolean live, boolean ephemeral) {
        KnownNode node() {
            return new KnownNode(new NodeName(name), address, Optional.of(key), KnownNode.Granted.OWN_KEY, 0);
        }

        Member withLive(boolean now) {
            return new Member(name, key, address, subnet, now, ephemeral);
        }
    }

    /** A command has ended with this exit status and this output. */
    record Result(int status, String out, String err) {
        Invitation invitation() {
            try {
                return Invitation.read(new ByteArrayInputStream(out.getBytes(UTF_8)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** This map has the members other than "a", by name. */
    final Map<String, Member> members = new ConcurrentSkipListMap<>();

    /** These node keys belong to hosts or invitations that have the current mesh key. */
    final Set<NodeKey> withMeshKey = ConcurrentHashMap.newKeySet();

    /** The agent answers with this page when a command asks for the reports of the other members. */
    volatile String otherHosts = "";

    /** The agent runs this before each answer, so that a test can act while a command runs. */
    volatile Runnable beforeAnswer = () -> {};

    /** These pages replace the honest answers, by path. */
    final Map<String, String> lies = new ConcurrentHashMap<>();

    final Exclusions exclusions;
    final Path authority;

    private final Path directory;
    private final StateDirectory state;
    private final ServerSocketChannel server;
    private final Prefix ownSubnet;
    private String transcript = "";

    FakeAgent(Path directory) throws IOException {
        this.directory = directory;
        this.authority = directory.resolve("authority");
        this.state = StateDirectory.of(directory.resolve("state"));
        this.exclusions = new Exclusions(List.of(), ListFile.removed(state)::keep);
        this.ownSubnet = Prefix.parse("10.50.0.0/24");
        Result init = run("init --grants --node-name=a --node-ip=192.0.2.1 --subnet=" + ownSubnet + " --overlay-cidr="
                + OVERLAY + " --key-file=" + directory.resolve("key") + " --state-dir=" + state.path()
                + " --run-dir=" + directory);
        if (init.status != 0) {
            throw new IllegalStateException(init.err);
        }
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(directory.resolve("onlink.sock")));
        Thread thread = new Thread(this::serve, "model-agent");
        thread.setDaemon(true);
        thread.start();
    }

    /** Runs a command on "a". Blanks separate its words. */
    Result run(String line) {
        return run(line, Map.of());
    }

    /** Runs the forced command of a join token for a client at this address. */
    Result token(String group, Ipv4 client) {
        return run("invite " + group, Map.of("SSH_CONNECTION", client + " 40000 192.0.2.1 22"));
    }

    /** Does to the authority's list what {@code token create} does. That command needs an SSH host key. */
    void listGroup(String group) {
        AgentClient agent = AgentClient.at(new AgentLocation(directory, state.path(), "tunl0"));
        PrintStream err = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
        try (GrantSession session = GrantSession.open(new AuthorityDirectory(authority), agent, err)) {
            session.granting().choosePool(group, List.of());
            var unused = session.commit();
        } catch (IllegalArgumentException noRoom) {
            // The command would fail, and change nothing.
        } catch (ConfigException | ExitException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs a command with these further environment variables. */
    Result run(String line, Map<String, String> more) {
        store();
        Map<String, String> environment = new HashMap<>(more);
        environment.put("ONLINK_CONFIG", directory.resolve("onlink.yaml").toString());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Streams streams = new Streams(
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                false);
        int status = new OnlinkCommand(CommandTable.root(config -> 0, (config, starts) -> List.of()), streams)
                .run(line.split(" ", -1), environment);
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    private void store() {
        List<Member> lasting =
                members.values().stream().filter(one -> !one.ephemeral).toList();
        ListFile.nodes(state).keep(lasting.stream().map(Member::node).toList());
        ListFile.reserved(state)
                .keep(lasting.stream()
                        .filter(one -> !one.live)
                        .map(one -> new ReservedSubnets.Reserved(new NodeName(one.name), one.address, one.subnet))
                        .toList());
    }

    private void serve() {
        while (server.isOpen()) {
            try (SocketChannel client = server.accept()) {
                BufferedReader in = new BufferedReader(Channels.newReader(client, UTF_8));
                String page = in.readLine().split(" ", 3)[1];
                while (!in.readLine().isEmpty()) {
                    // The headers do not matter.
                }
                Channels.newOutputStream(client).write(("HTTP/1.1 200 OK\r\n\r\n" + answer(page)).getBytes(UTF_8));
            } catch (IOException closed) {
                // The test has ended.
            }
        }
    }

    private String answer(String page) throws IOException {
        beforeAnswer.run();
        if (lies.containsKey(page)) {
            return lies.get(page);
        }
        if (page.startsWith("/v1/keys/")) {
            transcript = job(page.substring("/v1/keys/".length()));
            return new UUID(0, 0).toString();
        }
        return switch (page.startsWith("/v1/job/") ? "job" : page) {
            case "job" -> transcript;
            case "/v1/mesh" ->
                "seed=192.0.2.1\noverlay-cidr=" + OVERLAY + "\nkey-file=" + directory.resolve("key") + "\nauthority="
                        + directory.resolve("authority.pub") + "\n";
            case "/v1/invite" -> "\n" + state.path();
            case "/v1/settings" ->
                Stream.of(
                                "node-name=a",
                                "node-ip=192.0.2.1",
                                "subnet=" + ownSubnet,
                                "overlay-cidr=" + OVERLAY,
                                "key-file=" + directory.resolve("key"),
                                "state-dir=" + state.path(),
                                "run-dir=" + directory,
                                "authority=" + directory.resolve("authority.pub"),
                                "grant=" + directory.resolve("grant"),
                                "service-hosts=cache@web-*")
                        .map(setting -> "\n" + setting.replace("=", "\tfile\t"))
                        .collect(Collectors.joining());
            case "/v1/rollout" -> otherHosts;
            case "/v1/status.json" -> status();
            case "/v1/services.json" -> "{\"services\": [{\"name\": \"db\"}]}";
            default -> "";
        };
    }

    private String status() {
        return Json.text(Json.object(
                "self",
                Json.object("node_ip", "192.0.2.1", "subnets", List.of(ownSubnet)),
                "peers",
                members.values().stream()
                        .filter(Member::live)
                        .map(one ->
                                Json.object("name", one.name, "node_ip", one.address, "subnets", List.of(one.subnet)))
                        .toList()));
    }

    /** Does what the agent does for a job of {@code KeysApi}, and returns the job's transcript. */
    private String job(String request) throws IOException {
        String[] words = request.split("/", -1);
        switch (words[0]) {
            case "revoke" ->
                remove(Removal.parse(request.substring("revoke/".length()).replace('/', ' ')));
            case "describe" -> {
                return find(words[1])
                        .map(node -> JobLines.STATEMENT + Removal.statement(node))
                        .orElse(JobLines.ERROR + "this host knows no such host");
            }
            case "remove" -> {
                remove(new Removal(find(words[1]).orElseThrow(), words[3]));
                return words[2].equals("keep") ? "" : JobLines.STATEMENT + "rotate 1";
            }
            case "plan" -> {
                return JobLines.STATEMENT + "rotate 1";
            }
            case "gone" -> {
                return JobLines.OUTPUT + "name them: " + JobLines.advise("onlink forget b");
            }
            case "rotate" -> rotate();
            default -> throw new IllegalArgumentException(request);
        }
        return "";
    }

    private Optional<KnownNode> find(String name) {
        if (members.containsKey(name)) {
            return Optional.of(members.get(name).node());
        }
        return exclusions.removals().stream()
                .map(Removal::node)
                .filter(node -> node.name().text().equals(name))
                .reduce((earlier, later) -> later);
    }

    private void remove(Removal removal) {
        if (exclusions.removals().stream().noneMatch(removal::isSameAs)) {
            exclusions.add(removal, 0);
        }
        members.values().removeIf(member -> removal.covers(member.node()));
    }

    /** Changes the mesh key as {@code --force} does: the hosts that are gone are left behind. */
    private void rotate() throws IOException {
        Files.writeString(directory.resolve("key"), MeshKey.newText(new SecureRandom()) + "\n");
        members.values().removeIf(member -> !member.live);
        withMeshKey.clear();
        members.values().forEach(member -> withMeshKey.add(member.key));
        store();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
