package io.onlink.feature.access;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Job;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.List;

/**
 * This class keeps the {@link OtherAddresses} current. The kernel reports a new link of a container to this host, but
 * not the address that the runtime then gives it. So the class reads the addresses several times after each change of
 * the links, and once after each resync. Any thread may call it.
 */
final class OtherAddressWatch implements AutoCloseable {
    /** These are the pauses before the readings that follow a change of the links. */
    private static final List<Duration> PAUSES =
            List.of(Duration.ofMillis(100), Duration.ofMillis(400), Duration.ofSeconds(1), Duration.ofSeconds(4));

    private final Job job = new Job("onlink-access", this::read);
    private final Config config;
    private final List<Prefix> subnets;
    private final Runnable onChange;

    private volatile OtherAddresses present;
    private Dump dump;
    private int readings;

    /** Reads the addresses once. {@code onChange} is called after each later change of them. */
    OtherAddressWatch(Config config, List<Prefix> subnets, Dump first, Runnable onChange) throws KernelException {
        this.config = config;
        this.subnets = subnets;
        this.onChange = onChange;
        this.dump = first;
        this.present = OtherAddresses.read(config, subnets, first);
    }

    OtherAddresses present() {
        return present;
    }

    /** Takes the links that a pass has seen. */
    synchronized void follow(Dump now, boolean isResync) {
        if (!now.links().equals(dump.links())) {
            linksChanged();
        } else if (isResync) {
            job.runWithin(Duration.ZERO);
        }
        dump = now;
    }

    synchronized void linksChanged() {
        readings = 0;
        job.runWithin(PAUSES.get(0));
    }

    private void read() {
        Dump links;
        synchronized (this) {
            links = dump;
            readings = Math.min(readings + 1, PAUSES.size());
            if (readings < PAUSES.size()) {
                job.runWithin(PAUSES.get(readings));
            }
        }
        try {
            OtherAddresses before = present;
            present = OtherAddresses.read(config, subnets, links);
            if (!present.equals(before)) {
                onChange.run();
            }
        } catch (KernelException e) {
            job.runWithin(PAUSES.get(PAUSES.size() - 1));
        }
    }

    @Override
    public void close() {
        job.close();
    }
}
