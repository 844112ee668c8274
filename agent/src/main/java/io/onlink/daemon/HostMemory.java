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
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and updates the facts that earlier runs have stored about this host, and decides which still apply. */
final class HostMemory {
    private static final Logger LOG = LoggerFactory.getLogger(HostMemory.class);

    private final Config config;
    private final FactsFile facts;
    private final StateDirectory disk;
    private final Path machineId;
    private final List<Seed> invited;

    HostMemory(Config config, StateDirectory disk, Path machineId) {
        this.config = config;
        this.disk = disk;
        this.facts = new FactsFile(disk);
        this.machineId = machineId;
        this.invited = facts.get(Fact.SEED, Seed::parse);
    }

    StateDirectory directory() {
        return disk;
    }

    FactsFile facts() {
        return facts;
    }

    /** Returns whether the state directory was written on this machine, and was not copied from another machine. */
    boolean isSameMachine(Ipv4 nodeIp) {
        List<String> machine = FactsFile.machine(machineId, nodeIp);
        return !machine.isEmpty() && facts.get(Fact.MACHINE).equals(machine);
    }

    /** Returns whether {@code onlink join} has added seeds for this run. */
    boolean isInvited() {
        return !invited.isEmpty();
    }

    /** Returns whether this is the first start since {@code onlink init} has created one of {@code keys}. */
    boolean startsNewMesh(Keyring keys) {
        return keys.keys().stream().map(MeshKey::fingerprint).anyMatch(facts.get(Fact.NEW_KEY)::contains);
    }

    /** Returns the configured seeds, and the seeds that {@code onlink join} has added. */
    List<Seed> seeds() {
        return Stream.concat(config.seeds().stream(), invited.stream())
                .distinct()
                .toList();
    }

    /** Records this machine's identity and node key after a successful start, which has claimed the subnets. */
    void started(Ipv4 nodeIp, NodeKey key) {
        facts.keep(Fact.MACHINE, FactsFile.machine(machineId, nodeIp));
        facts.keep(Fact.NODE_IP, List.of(nodeIp));
        facts.keep(Fact.NEW_KEY, List.of());
        NodeKeyFile.settle(disk, config.nodeName(), key);
    }

    /** Records which mesh this host leaves. The addresses of its members stay in the file {@code places}. */
    void leave(Keyring keys) {
        facts.keep(Fact.LEFT, meshes(keys));
    }

    /**
     * Deletes the stored addresses of members if this host has left their mesh, and starts with other seeds or keys. It
     * then joins another mesh, and must not contact the former one.
     */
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

    /** Returns the values that identify this mesh: for each mesh key, a hash of that key and the configured seeds. */
    private List<String> meshes(Keyring keys) {
        List<String> seeds =
                config.seeds().stream().map(Seed::toString).sorted().toList();
        return keys.keys().stream()
                .map(key -> FactsFile.hash(key.fingerprint() + " " + seeds))
                .toList();
    }
}
