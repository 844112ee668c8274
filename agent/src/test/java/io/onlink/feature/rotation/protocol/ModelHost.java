package io.onlink.feature.rotation.protocol;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.MemoryFiles;
import io.onlink.core.mesh.member.Registers;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.StoredKeys;
import io.onlink.core.status.JobLines;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * This class models a host that runs the real key rotation code and keeps its files in memory. It also plays the part
 * of the {@code onlink} command-line client.
 */
final class ModelHost implements KeyStore, Recipient.Listener {
    final NodeName name;
    final NodeKeyPair keys;

    /** This list holds the output of every {@code onlink} command that has run on this host. */
    final List<Transcript> jobs = new ArrayList<>();

    Advertisement claim;
    Keyring file;
    boolean acceptsKeys = true;
    final MemoryFiles disk = new MemoryFiles();
    Set<Feature> features = Set.of();
    boolean running;

    /** This number identifies the host's side of a network partition. Only hosts on the same side reach each other. */
    int side;

    /**
     * This function simulates the mesh's signing authority. It takes the text that describes what a command is about to
     * do, and returns the signature that approves the command.
     */
    UnaryOperator<String> approve = statement -> KnownNode.NONE;

    private final ModelMesh mesh;
    private final int number;
    private StoredKeys stored = StoredKeys.NONE;
    private List<Object> source = List.of();
    private List<Advertisement> alive = List.of();
    private Keyring counting;
    private Coordinator.Parts parts;
    private Coordinator coordinator;

    ModelHost(ModelMesh mesh, int number, Keyring file) {
        this.mesh = mesh;
        this.number = number;
        this.file = file;
        this.name = new NodeName(number < 26 ? Character.toString('a' + number) : "host-" + number);
        this.keys = NodeKeyPair.generate(mesh.random);
    }

    /** Starts the host's agent with a new boot id, which is a random number that identifies one agent process. */
    void start() {
        long boot = mesh.random.nextLong() | 1;
        running = true;
        claim = new Advertisement(
                        name,
                        new Run(boot, 1, 5114, "test", Optional.empty()),
                        new Claim(
                                Ipv4.parse("172.16." + number / 250 + "." + (number % 250 + 1)),
                                List.of(Prefix.parse("10." + (42 + number / 250) + "." + number % 250 + ".0/24")),
                                1,
                                GrantToken.NONE,
                                false,
                                Reservations.NONE),
                        new Capabilities(features, Attachment.NONE))
                .identified(new Identity(keys.key(), 0, Ipv4.ANY));
        RotationIo link = link(boot);
        Self self = new Self(
                new HostEntry(KnownNode.of(claim, 0), HostEntry.State.ALIVE, boot), keys, acceptsKeys, mesh.authority);
        Exclusions exclusions = disk.exclusions();
        HostRegister register = new HostRegister(
                disk.hosts(),
                exclusions::isRemoved,
                () -> Instant.ofEpochSecond(seconds()),
                new HostRegister.Listener() {});
        Hosts hosts = new Hosts(name, register, new Forgettings(disk.forgotten()), exclusions);
        Recipient own = new Recipient(self, this, hosts, link, this, mesh.passengers.apply(this));
        parts = new Coordinator.Parts(
                self, this, hosts, own, new Orders(self, hosts, own, link, mesh.random), this::seconds);
        coordinator = new Coordinator(parts, mesh.random);
    }

    private long seconds() {
        return 1 + Duration.ofNanos(mesh.now()).toSeconds();
    }

    private RotationIo link(long boot) {
        return new RotationIo() {
            @Override
            public void send(long to, FrameType type, byte[] payload, Attempt attempt) {
                mesh.send(ModelHost.this, to, type, payload);
            }

            @Override
            public void after(Duration delay, Runnable task) {
                mesh.after(delay, () -> {
                    if (running && claim.boot() == boot) {
                        task.run();
                    }
                });
            }

            @Override
            public long now() {
                return mesh.now();
            }
        };
    }

    /** Returns whether this host and {@code other} each have the gossip key with which the other one encrypts. */
    boolean understands(ModelHost other) {
        // The shortcut saves much time in a mesh of a thousand hosts.
        if (stored.equals(StoredKeys.NONE) && other.stored.equals(StoredKeys.NONE) && file.equals(other.file)) {
            return true;
        }
        return keyring().keys().contains(other.keyring().keys().get(0))
                && other.keyring().keys().contains(keyring().keys().get(0));
    }

    boolean hasRemoved(ModelHost other) {
        return parts.hosts().exclusions.isRemoved(other.claim);
    }

    /** Updates this host's peers to the hosts that gossip would report as alive. */
    void look() {
        if (running) {
            List<Advertisement> heard = mesh.hosts.stream()
                    .filter(other -> !other.equals(this) && other.running && other.side == side && understands(other))
                    .map(other -> other.claim)
                    .toList();
            parts.hosts()
                    .exclusions
                    .heard(heard.stream()
                            .filter(parts.hosts().exclusions::isRemoved)
                            .toList());
            Registers.hear(
                    register(),
                    heard.stream()
                            .filter(peer -> !parts.hosts().exclusions.isRemoved(peer))
                            .toList());
            alive = heard;
            spread();
        }
    }

    /** Does what the agent does after each update of its routes. */
    void spread() {
        if (running) {
            coordinator.spread(alive);
        }
    }

    void receive(long from, FrameType type, byte[] payload) {
        if (running && type == FrameType.ORDER) {
            handle(payload).ifPresent(receipt -> mesh.send(this, from, FrameType.RECEIPT, receipt));
        } else if (running) {
            parts.orders().receive(payload);
        }
    }

    Optional<byte[]> handle(byte[] order) {
        return parts.own().handle(order);
    }

    Transcript job(BiConsumer<Coordinator, Transcript> command) {
        Transcript out = new Transcript();
        jobs.add(out);
        command.accept(coordinator, out);
        return out;
    }

    /** Runs {@code onlink key rotate}. */
    void rotate(boolean force) {
        confirm(job((host, out) -> host.plan(force, out)), coordinator);
    }

    /** Runs {@code onlink remove NAME --yes}. */
    void remove(ModelHost other, Coordinator.Then then) {
        statement(job((host, out) -> host.describe(other.name, out)))
                .ifPresent(text -> confirm(
                        job((host, out) -> host.remove(other.name, approve.apply(text), then, out)), coordinator));
    }

    /** Runs {@code onlink forget --yes}. */
    void forget() {
        forgetNamed();
    }

    /** Runs {@code onlink forget NAME... --yes}. */
    void forgetNamed(String... names) {
        List<NodeName> named = Arrays.stream(names).map(NodeName::new).toList();
        Transcript listed = job((host, out) -> host.listNamed(named, out));
        mesh.run(Duration.ofSeconds(5));
        statement(listed).ifPresent(text -> job((host, out) -> host.forget(listed, approve.apply(text), out)));
    }

    HostRegister register() {
        return parts.hosts().register;
    }

    Hosts hosts() {
        return parts.hosts();
    }

    private void confirm(Transcript planned, Coordinator run) {
        mesh.after(Duration.ofMillis(50), () -> {
            if (!running || !run.equals(coordinator)) {
                return;
            } else if (!planned.from(0).ended()) {
                confirm(planned, run);
            }
            statement(planned).ifPresent(text -> job((host, out) -> host.rotate(planned, approve.apply(text), out)));
        });
    }

    private static Optional<String> statement(Transcript job) {
        return job.from(0).lines().stream()
                .filter(line -> line.charAt(0) == JobLines.STATEMENT)
                .map(line -> line.substring(1))
                .findFirst();
    }

    /** Returns the output and the errors of all commands that have run on this host. */
    String printed() {
        return jobs.stream()
                .flatMap(job -> job.from(0).lines().stream())
                .filter(line -> line.charAt(0) != JobLines.STATEMENT)
                .map(line -> JobLines.fill(line.substring(1), "") + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public Keyring fileKeys() {
        return file;
    }

    @Override
    public Keyring keyring() {
        // The keyring is cached, because the simulation calls this method for every message between hosts.
        List<Object> now = List.of(stored, file);
        if (!now.equals(source)) {
            source = now;
            counting = stored.over(file);
        }
        return counting;
    }

    @Override
    public StoredKeys stored() {
        return stored;
    }

    @Override
    public void store(StoredKeys next) throws IOException {
        if (disk.full) {
            throw new IOException("No space left on device");
        }
        stored = next;
        mesh.check.run();
    }

    @Override
    public void keysChanged(String what, NodeName by) {}

    @Override
    public void removed(Removal removal, NodeName by) {
        mesh.after(Duration.ofMillis(50), this::spread);
    }

    @Override
    public void forgot() {
        mesh.after(Duration.ofMillis(50), this::spread);
    }

    @Override
    public String toString() {
        return name + " " + keyring();
    }
}
