package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardDiff;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.feature.guard.tc.TcGuard;
import java.io.BufferedReader;
import java.util.function.BiConsumer;

/**
 * These test cases of {@link GuardOnIpip} change network devices while Onlink's tc filters check the tunnel traffic.
 * The cases rename the tunnel device, configure another device as the tunnel, and add a device to a bridge.
 */
final class DeviceChanges {
    private static final GuardTable TABLE = GuardOnIpip.table(0);

    private final MatrixHosts hosts;
    private final BiConsumer<String, GuardOnIpip.Body> cases;

    DeviceChanges(MatrixHosts hosts, BiConsumer<String, GuardOnIpip.Body> cases) {
        this.hosts = hosts;
        this.cases = cases;
    }

    void run(TcGuard guard) {
        cases.accept("a renamed tunnel stays guarded", () -> {
            rename("tunl0", "old0");
            InstalledGuard reading = guard.read();
            rename("old0", "tunl0");
            hosts.tunnel("a");
            assertThat(reading).isEqualTo(InstalledGuard.intact(TABLE));
            return reading.standing();
        });
        cases.accept("a device is guarded by its role when the setting names another tunnel", () -> {
            hosts.on("a", "ip link add new0 type veth peer name new1");
            hosts.on("a", "ip link set new0 up");
            guard.apply(new GuardChange.Rewrite(TABLE));
            try (TcGuard other = TcGuard.open("new0")) {
                other.apply(new GuardChange.Rewrite(TABLE));
                assertThat(other.read()).isEqualTo(InstalledGuard.intact(TABLE));
                assertThat(hosts.on("a", "tc filter show dev new0 ingress")).contains("protocol all pref 4 u32");
            }
            guard.apply(new GuardChange.Rewrite(TABLE));
            assertThat(guard.read()).isEqualTo(InstalledGuard.intact(TABLE));
            return hosts.on("a", "tc filter show dev new0 ingress").lines().count() + " lines of tc filter show";
        });
        cases.accept("a device that joins a bridge keeps its filters until the bridge has some", () -> {
            hosts.on("a", "ip link add new2 type bridge");
            Process monitor = hosts.start("a", "tc monitor");
            try (BufferedReader told = monitor.inputReader()) {
                await().atMost(Patience.LIMIT).until(() -> {
                    hosts.on("a", "tc qdisc replace dev new1 root pfifo");
                    return told.ready();
                });
                hosts.on("a", "ip link set new0 master new2");
                hosts.on("a", "ip link set new2 up");
                guard.apply(GuardDiff.widen(guard.read(), TABLE));
                String first = told.readLine();
                while (!first.matches(".*filter dev new[02] ingress.*")) {
                    first = told.readLine();
                }
                assertThat(first).matches("(added )?filter dev new2 .*");
                return first;
            } finally {
                monitor.destroy();
                hosts.on("a", "ip link del new0");
                hosts.on("a", "ip link del new2");
            }
        });
    }

    private void rename(String from, String to) {
        hosts.on("a", "ip link set " + from + " down");
        hosts.on("a", "ip link set " + from + " name " + to);
        hosts.on("a", "ip link set " + to + " up");
    }
}
