package io.onlink.feature.rotation;

import io.onlink.base.crypto.BadKeyFile;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.Worker;
import io.onlink.core.gossip.transport.GossipKeys;
import io.onlink.core.gossip.transport.RetiredKeyUsers;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.core.state.StoredKeys;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.rotation.protocol.KeyStore;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gossip keys: those of the key file, or those that a rotation has put in their place. Reads the key file at the start, on SIGHUP and when the file changes. If the file cannot be used, the
 * current keys stay and the problem is logged once.
 */
public final class KeyReloader implements Subsystem, KeyStore {
    private static final long CHECK_SECONDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(KeyReloader.class);

    /** For display only. */
    private static final InstantSource CLOCK = InstantSource.system();

    private final @Nullable KeyFile file;
    private final KeyProofs proofs;
    private final List<Subsystem> others;
    private final Runnable passSoon;
    private final boolean hasGrants;
    private final ProblemLog problems;
    private final Worker thread = new Worker("onlink-keys");
    private final Directory directory;
    private volatile Keyring fileKeys;
    private volatile StoredKeys stored;
    private volatile Keyring keyring;

    private volatile long readMillis;

    private @Nullable GossipKeys gossip;
    private volatile RetiredKeyUsers retired = new RetiredKeyUsers();
    private final RetiredKeys retiredKeys = new RetiredKeys(fingerprints -> retired.retired(fingerprints));
    private volatile Exclusions exclusions = Exclusions.none();

    /** The state directory, and the keys that it had at the start. */
    public record Directory(StateDirectory state, StoredKeys keys) {}

    /**
     * Reads the file. Without a file, gossip is not protected.
     *
     * @param proofs told of the keys, so that hosts with a deleted one lose their routes
     * @param others told of changes
     * @param passSoon asks the loop for a pass
     */
    public KeyReloader(
            @Nullable KeyFile file,
            Directory directory,
            KeyProofs proofs,
            List<Subsystem> others,
            Runnable passSoon,
            boolean hasGrants,
            History history)
            throws BadKeyFile {
        this.file = file;
        this.proofs = proofs;
        this.others = others;
        this.passSoon = passSoon;
        this.hasGrants = hasGrants;
        this.problems = new ProblemLog(history);
        this.directory = directory;
        this.stored = directory.keys;
        this.fileKeys = file == null ? Keyring.INSECURE : file.read();
        this.keyring = stored.over(fileKeys);
        this.readMillis = file == null ? 0 : CLOCK.millis();
        // By default SIGHUP ends the JVM. A change before start() is found by the first check.
        onHangup(() -> {});
        if (file == null) {
            LOG.warn("INSECURE: gossip has no key. Any host that reaches the gossip port can change this host's routes."
                    + " Create a key with 'onlink keygen' and copy it to every host");
        } else {
            LOG.info("gossip is encrypted with {}", describe(keyring));
        }
    }

    private String describe(Keyring keyring) {
        String first = keyring.keys().get(0).toString();
        if (!keyring.keys().equals(fileKeys.keys())) {
            return "key " + first + " (after a rotation"
                    + (keyring.keys().size() == 1 ? ")" : "; the first of " + keyring + ")");
        }
        return "key " + first
                + (keyring.keys().size() == 1
                        ? " (the only key in the file)"
                        : ", the first of " + keyring + " in the file");
    }

    @Override
    public Keyring keyring() {
        return keyring;
    }

    @Override
    public Keyring fileKeys() {
        return fileKeys;
    }

    @Override
    public StoredKeys stored() {
        return stored;
    }

    @Override
    public void store(StoredKeys keys) throws IOException {
        directory.state.beforeReturn(StateFile.KEYS, keys::write);
        stored = keys;
        apply();
    }

    /** Returns whether other keys count now. */
    private synchronized boolean apply() {
        Keyring now = stored.over(fileKeys);
        boolean changed = !now.keys().equals(keyring.keys());
        if (changed) {
            keyring = now;
            use();
        }
        return changed;
    }

    /** Keeps the keys of this run of gossip up to date. With {@code subnet: auto}, a second run replaces the first one. */
    public synchronized void supply(GossipKeys run) {
        if (gossip == null) {
            onHangup(() -> thread.execute(() -> read("SIGHUP")));
            thread.every(Duration.ofSeconds(CHECK_SECONDS), this::check);
        }
        gossip = run;
        retired = run.retiredKeyUsers();
        use();
    }

    /** Reads the file if it has changed or could not be read before. */
    void check() {
        if (file != null && file.changed()) {
            read("the file changed");
        }
    }

    private void read(String reason) {
        if (file == null) {
            return;
        }
        try {
            fileKeys = file.read();
            problems.update(List.of());
            readMillis = CLOCK.millis();
            if (apply()) {
                LOG.info("{}: gossip is now encrypted with {}", reason, describe(keyring));
            }
        } catch (BadKeyFile e) {
            problems.update(List.of(Code.KEY_FILE.error(e.getMessage() + "; still using the keys " + keyring)));
        }
    }

    /** Two threads call this. The one that comes last must not bring older keys. */
    private synchronized void use() {
        Keyring keys = keyring;
        others.forEach(other -> other.keysChanged(keys));
        if (gossip != null) {
            gossip.keyring(keys);
            retiredKeys.update(stored.retired(fileKeys), keys.fingerprints());
            // Gossip changes its keys on its own thread. A message that it accepted before that must not count as a
            // proof.
            gossip.execute(() -> checkForDeletion(keys));
        }
    }

    /** Compares with the keys of the last call or, at first, of the previous run. */
    public void checkForDeletion(Keyring keys) {
        Set<String> deleted = proofs.keys(keys.fingerprints(), System.nanoTime());
        if (!deleted.isEmpty()) {
            LOG.info(
                    "deleted from the mesh keys: {}; hosts that have no other key lose their routes",
                    String.join(", ", deleted));
            others.forEach(Subsystem::keyDeleted);
            passSoon.run();
        }
    }

    /** Uses {@code sun.misc.Signal} by reflection, because javac does not let a program compile against it. */
    private static void onHangup(Runnable task) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object ours = Proxy.newProxyInstance(
                    KeyReloader.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            task.run();
                        }
                        return method.getReturnType() == boolean.class ? Boolean.FALSE : null;
                    });
            Object hangup = signal.getConstructor(String.class).newInstance("HUP");
            var unused = signal.getMethod("handle", signal, handler).invoke(null, hangup, ours);
        } catch (ReflectiveOperationException e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            LOG.warn("cannot handle SIGHUP ({}); the key file is still read when it changes", String.valueOf(cause));
        }
    }

    @Override
    public void measure(Readings to) {
        Keyring keys = keyring;
        to.set(Metric.GOSSIP_SEALED, keys.secret() ? 1 : 0);
        to.set(Metric.GOSSIP_KEY_FILE_BAD, problems.current().size());
        to.set(Metric.GOSSIP_KEY_READ, readMillis / 1e3);
        for (Ipv4 address : retired.current(System.nanoTime()).keySet()) {
            if (exclusions.removals().stream()
                    .noneMatch(one -> one.node().nodeIp().equals(address))) {
                to.set(Metric.GOSSIP_RETIRED_KEY, 1, address.toString());
            }
        }
        List<String> fingerprints = keys.fingerprints();
        for (int i = 0; i < fingerprints.size(); i++) {
            to.set(Metric.GOSSIP_KEY_INFO, 1, Integer.toString(i), fingerprints.get(i));
        }
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        String open = "any host that reaches the gossip port can change this host's routes";
        if (keyring.secret()) {
            to.fact(
                    "gossip",
                    "encrypted with " + describe(keyring)
                            + (problems.current().isEmpty() ? "" : "; the key file cannot be used now (see the log)"));
        } else {
            to.fact("gossip", "INSECURE: no key; " + open);
            to.problem(Code.KEY_FILE
                    .note("gossip has no key, so " + open)
                    .advise("copy a key from 'onlink keygen' to every host"));
        }
        retired.current(System.nanoTime())
                .forEach((address, key) -> to.problem(Code.RETIRED_KEY
                        .note(address + " uses the retired mesh key " + key)
                        .advise("only if that is a host of yours, and not a stolen one, run "
                                + Problem.inviteAny(hasGrants)
                                + (hasGrants ? "" : ". If it has booted from an image, rebuild the image"))));
        problems.current().forEach(to::problem);
    }

    public RetiredKeys retiredKeys() {
        return retiredKeys;
    }

    /** Sets the hosts that were removed on purpose. Their use of a retired key raises no alert. */
    public void exempt(Exclusions removed) {
        exclusions = removed;
    }

    /** Whether this address has lately sent packets with a retired key. Any thread. */
    public boolean usesRetiredKey(Ipv4 address) {
        return retired.current(System.nanoTime()).containsKey(address);
    }

    @Override
    public void close() {
        thread.close();
    }
}
