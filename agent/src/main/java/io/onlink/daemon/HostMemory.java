package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.config.Seed;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which of the things that earlier runs have stored still hold for this one. */
final class HostMemory {
    static final Path MACHINE_ID = Path.of("/etc/machine-id");

    private static final Logger LOG = LoggerFactory.getLogger(HostMemory.class);

    private final Config config;
    private final FactsFile facts;
    private final StateDirectory disk;
    private final Optional<String> machineId;
    private final List<Seed> invited;

    HostMemory(Config config, StateDirectory disk, Path machineId) {
        this.config = config;
        this.disk = disk;
        this.facts = new FactsFile(disk);
        this.machineId = read(machineId);
        this.invited = facts.get(Fact.SEED, Seed::parse);
    }

    /** See machine-id(5). Images have an empty file, or the word "uninitialized". */
    private static Optional<String> read(Path machineId) {
        try {
            return Optional.of(Files.readString(machineId).strip()).filter(id -> id.matches("[0-9a-f]{32}"));
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    StateDirectory directory() {
        return disk;
    }

    FactsFile facts() {
        return facts;
    }

    /** Whether the state directory was written on this machine, and is no copy from another one. */
    boolean isSameMachine(Ipv4 nodeIp) {
        return machineId.isPresent() && facts.get(Fact.MACHINE).equals(machine(nodeIp));
    }

    private List<String> machine(Ipv4 nodeIp) {
        return machineId.map(id -> FactsFile.hash(id + " " + nodeIp)).stream().toList();
    }

    /** Whether {@code onlink join} has added seeds for this run. */
    boolean isInvited() {
        return !invited.isEmpty();
    }

    /** Whether this is the first start since {@code onlink init} has made this key. */
    boolean startsNewMesh(Keyring keys) {
        return keys.keys().stream().map(MeshKey::fingerprint).anyMatch(facts.get(Fact.NEW_KEY)::contains);
    }

    /** The seeds of the settings, and those that {@code onlink join} has added. */
    List<Seed> seeds() {
        return Stream.concat(config.seeds().stream(), invited.stream())
                .distinct()
                .toList();
    }

    /** All checks have passed, and the agent has claimed its subnets. */
    void started(Ipv4 nodeIp, NodeKey key) {
        facts.keep(Fact.MACHINE, machine(nodeIp));
        facts.keep(Fact.NEW_KEY, List.of());
        NodeKeyFile.settle(disk, config.nodeName(), key);
    }

    /** This host leaves the mesh. The addresses of its members stay in the file {@code places}. */
    void leave(Keyring keys) {
        facts.keep(Fact.LEFT, meshes(keys));
    }

    /** After a leave, other seeds or keys mean another mesh. The members of the former one must not be contacted then. */
    void returnWith(Keyring keys) {
        List<String> left = facts.get(Fact.LEFT);
        if (!left.isEmpty() && Collections.disjoint(left, meshes(keys))) {
            try {
                Files.deleteIfExists(StateFile.PLACES.in(config.stateDir()));
            } catch (IOException e) {
                LOG.warn("cannot delete the addresses of the mesh that this host has left: {}", IoErrors.text(e));
            }
        }
        facts.keep(Fact.LEFT, List.of());
    }

    /** The seeds together with each of the keys. */
    private List<String> meshes(Keyring keys) {
        List<String> seeds =
                config.seeds().stream().map(Seed::toString).sorted().toList();
        return keys.keys().stream()
                .map(key -> FactsFile.hash(key.fingerprint() + " " + seeds))
                .toList();
    }
}
