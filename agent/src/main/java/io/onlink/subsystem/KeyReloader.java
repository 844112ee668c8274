package io.onlink.subsystem;

import io.onlink.crypto.BadKeyFile;
import io.onlink.crypto.KeyFile;
import io.onlink.crypto.Keyring;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.thread.Worker;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gossip keys. Reads the key file at the start, on SIGHUP and when the file changes. If the file cannot be used, the
 * current keys stay and the problem is logged once.
 */
public final class KeyReloader implements AutoCloseable {
    private static final long CHECK_SECONDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(KeyReloader.class);

    /** For display only. */
    private static final InstantSource CLOCK = InstantSource.system();

    private final @Nullable KeyFile file;
    private final Worker thread = new Worker("onlink-keys");
    private volatile Keyring keyring;
    private volatile boolean fileBad;
    private volatile long readMillis;

    /** Whether the last attempt to read the file failed. It is then read at every check. */
    private boolean unreadable;

    /** Reads the file. Without a file, gossip is not protected. */
    public KeyReloader(@Nullable KeyFile file) throws BadKeyFile {
        this.file = file;
        this.keyring = file == null ? Keyring.INSECURE : file.read();
        this.readMillis = file == null ? 0 : CLOCK.millis();
        // By default SIGHUP ends the JVM. A change before watch() is found by the first check.
        onHangup(() -> {});
        if (file == null) {
            LOG.warn("INSECURE: gossip has no key. Any host that reaches the gossip port can change this host's routes."
                    + " Create a key with 'onlink keygen' and copy it to every host");
        } else {
            LOG.info("gossip is encrypted with {}", describe(keyring));
        }
    }

    private static String describe(Keyring keyring) {
        String first = keyring.keys().get(0).toString();
        return "key " + first
                + (keyring.keys().size() == 1
                        ? " (the only key in the file)"
                        : ", the first of " + keyring + " in the file");
    }

    public Keyring keyring() {
        return keyring;
    }

    /** Calls back after every change, on a thread of its own. */
    public void watch(Consumer<Keyring> changed) {
        onHangup(() -> thread.execute(() -> {
            unreadable = false; // log the problem again
            read("SIGHUP", changed);
        }));
        if (file != null) {
            thread.every(Duration.ofSeconds(CHECK_SECONDS), () -> check(changed));
        }
    }

    /** Reads the file if it has changed or could not be read before. */
    public void check(Consumer<Keyring> changed) {
        if (file != null && file.changed()) {
            read("the file changed", changed);
        }
    }

    private void read(String reason, Consumer<Keyring> changed) {
        if (file == null) {
            return;
        }
        try {
            Keyring now = file.read();
            fileBad = false;
            unreadable = false;
            readMillis = CLOCK.millis();
            if (!now.keys().equals(keyring.keys())) {
                LOG.info("{}: gossip is now encrypted with {}", reason, describe(now));
                keyring = now;
                changed.accept(now);
            }
        } catch (BadKeyFile e) {
            fileBad = true;
            if (!unreadable || !e.unread()) {
                LOG.error("{}; still using the keys {}", e.getMessage(), keyring);
            }
            unreadable = e.unread();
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

    public void measure(Readings to) {
        Keyring keys = keyring;
        to.set(Metric.GOSSIP_SEALED, keys.secret() ? 1 : 0);
        to.set(Metric.GOSSIP_KEY_FILE_BAD, fileBad ? 1 : 0);
        to.set(Metric.GOSSIP_KEY_READ, readMillis / 1e3);
        List<String> fingerprints = keys.fingerprints();
        for (int i = 0; i < fingerprints.size(); i++) {
            to.set(Metric.GOSSIP_KEY_INFO, 1, Integer.toString(i), fingerprints.get(i));
        }
    }

    /** A line for {@code onlink status}. */
    public String text() {
        if (!keyring.secret()) {
            return "gossip INSECURE: no key; any host that reaches the gossip port can change this host's routes\n";
        }
        return "gossip encrypted with " + describe(keyring)
                + (fileBad ? "; the key file cannot be used now (see the log)" : "") + "\n";
    }

    @Override
    public void close() {
        thread.close();
    }
}
