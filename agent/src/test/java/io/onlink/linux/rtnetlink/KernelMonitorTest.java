package io.onlink.linux.rtnetlink;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Uncaught;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class KernelMonitorTest {
    private static final Route ROUTE = Route.plain(Prefix.parse("10.42.2.0/24"), Ipv4.parse("172.16.0.2"));
    private static final Nexthop NEXTHOP = new Nexthop(2, Ipv4.parse("172.16.0.2"), true);

    /** This listener counts and records the notifications of the kernel monitor. */
    private static class Counter implements KernelMonitor.Listener {
        final AtomicInteger changes = new AtomicInteger();
        final AtomicInteger overruns = new AtomicInteger();
        final AtomicInteger ports = new AtomicInteger();
        final List<String> echoes = new CopyOnWriteArrayList<>();
        final List<String> touches = new CopyOnWriteArrayList<>();
        final List<String> failures = new CopyOnWriteArrayList<>();

        @Override
        public void changed() {
            changes.incrementAndGet();
        }

        @Override
        public void portsChanged() {
            ports.incrementAndGet();
        }

        @Override
        public void echoed(Prefix dst, boolean there) {
            echoes.add((there ? "add " : "del ") + dst);
        }

        @Override
        public void touched(@Nullable Prefix dst, int port) {
            touches.add(dst + " " + port);
        }

        @Override
        public void overrun() {
            overruns.incrementAndGet();
        }

        @Override
        public void failed(String reason) {
            failures.add(reason);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ip route del 10.42.2.0/24",
                "ip route replace 10.42.2.0/24 dev far",
                "ip route flush 10.42.2.0/24",
                "ip link set tunl1 down",
                "ip link set far down",
                "ip link del tunl1",
                "ip address del 10.42.1.0/32 dev tunl1",
                "ip address add 10.42.9.0/32 dev far",
                "ip nexthop del id 2",
                "ip nexthop add id 3 blackhole",
                "ip route add 10.42.5.0/24 dev far proto 114"
            })
    void foreignChangesAreReported(String command) throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                Route through = Route.through(Prefix.parse("10.42.3.0/24"), NEXTHOP);
                assertThat(kernel.apply(List.of(
                                new Change.AddRoute(ROUTE),
                                new Change.AddNexthop(NEXTHOP),
                                new Change.AddRoute(through))))
                        .isEmpty();
                try (KernelMonitor monitor = KernelMonitor.start(kernel, counter)) {
                    run(command);
                    await().until(() -> counter.changes.get() > 0);
                    assertThat(monitor).isNotNull();
                }
                assertThat(counter.overruns).hasValue(0);
            }
        });
    }

    @Test
    void ownRouteChangesAreConfirmed() throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL);
                    KernelMonitor monitor = KernelMonitor.start(kernel, counter)) {
                assertThat(kernel.apply(List.of(new Change.AddRoute(ROUTE), new Change.DeleteRoute(ROUTE))))
                        .isEmpty();
                await().until(() -> counter.echoes.size() == 2);
                assertThat(counter.echoes).containsExactly("add 10.42.2.0/24", "del 10.42.2.0/24");
                assertThat(monitor.overruns()).isZero();
                assertThat(kernel.counts().requests())
                        .containsEntry("newroute", 1L)
                        .containsEntry("delroute", 1L);
            }
        });
    }

    @Test
    void foreignChangeNamesTheProcess() throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL);
                    KernelMonitor monitor = KernelMonitor.start(kernel, counter)) {
                assertThat(kernel.apply(List.of(new Change.AddRoute(ROUTE)))).isEmpty();
                Process ip = new ProcessBuilder("ip", "route", "del", "10.42.2.0/24").start();
                assertThat(ip.waitFor()).isZero();
                await().until(() -> !counter.touches.isEmpty());
                assertThat(counter.touches).containsExactly("10.42.2.0/24 " + ip.pid());
                assertThat(monitor).isNotNull();
            }
        });
    }

    @Test
    void errorsAreCountedByName() throws Exception {
        inside(() -> {
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                run("ip route add 10.42.2.0/24 dev far");
                assertThat(kernel.apply(List.of(new Change.AddRoute(ROUTE)))).hasSize(1);
                assertThat(kernel.counts().errors()).isEqualTo(Map.of("EEXIST", 1L));
                kernel.dump();
                assertThat(kernel.counts().requests()).containsKey("get");
                // A look-up that finds no default route must not be counted as a netlink error.
                assertThat(run("ip route show default")).isEmpty();
                assertThat(kernel.counts().errors()).isEqualTo(Map.of("EEXIST", 1L));
            }
        });
    }

    @Test
    void ownAndUnrelatedRoutesAreIgnored() throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL);
                    KernelMonitor monitor = KernelMonitor.start(kernel, counter)) {
                Nexthop moved = new Nexthop(2, Ipv4.parse("172.16.0.9"), true);
                Route through = Route.through(Prefix.parse("10.42.3.0/24"), NEXTHOP);
                assertThat(kernel.apply(List.of(
                                new Change.AddRoute(ROUTE),
                                new Change.ReplaceRoute(ROUTE, Route.plain(ROUTE.dst(), Ipv4.parse("172.16.0.3"))),
                                new Change.AddNexthop(NEXTHOP),
                                new Change.AddRoute(through),
                                new Change.ReplaceNexthop(NEXTHOP, moved),
                                new Change.DeleteRoute(through),
                                new Change.DeleteNexthop(moved))))
                        .isEmpty();
                run("ip route add 10.99.0.0/24 dev far");
                run("ip route add 10.42.2.0/24 dev far proto 114 table 99");
                run("ip route del 10.99.0.0/24 dev far");
                assertThat(counter.changes).hasValue(0);

                // The monitor must ignore the route changes above, and report the deletion below. Kernel notifications
                // arrive in order, so a wrongly reported change would be counted before the deletion.
                run("ip route del 10.42.2.0/24");
                await().until(() -> counter.changes.get() > 0);
                assertThat(counter.changes).hasValue(1);
                assertThat(monitor).isNotNull();
            }
        });
    }

    @Test
    void replacedRouteIsReportedOnlyWithinTheRangesOfTheMesh() throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            run("ip route add 100.64.0.0/24 dev far");
            run("ip route add 10.42.2.0/24 dev far");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL);
                    KernelMonitor monitor = KernelMonitor.start(kernel, counter)) {
                monitor.watchReplacementsIn(List.of(Prefix.parse("10.42.0.0/16")));
                run("ip route replace 100.64.0.0/24 dev tunl1");
                run("ip route replace 10.42.2.0/24 dev tunl1");
                await().until(() -> counter.changes.get() > 0);
                assertThat(counter.touches).singleElement().asString().startsWith("10.42.2.0/24 ");
            }
        });
    }

    /** Checks the changes that these lines for ip cause, on a bridge with one running container and one new veth. */
    private static void afterFirstContainer(String lines, BiConsumer<List<String>, Counter> check) throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL);
                    KernelMonitor monitor = KernelMonitor.start(kernel, counter)) {
                Namespace.feed("ip -batch -", """
                        link add br0 up type bridge
                        link add veth0000001 mtu 1500 master br0 up type veth peer name first
                        link set first up
                        link show first
                        link show veth0000001
                        link show br0
                        link set veth0000001 alias running
                        link add veth0000002 type veth peer name second
                        route add 10.42.8.0/24 dev far proto 114
                        """);
                await().until(() -> counter.touches.stream().anyMatch(one -> one.startsWith("10.42.8.0/24 ")));
                counter.touches.clear();
                Namespace.feed("ip -batch -", lines.replace("; ", "\n") + "\nroute del 10.42.8.0/24\n");
                await().until(() -> counter.touches.stream().anyMatch(one -> one.startsWith("10.42.8.0/24 ")));
                check.accept(counter.touches.subList(0, counter.touches.size() - 1), counter);
                assertThat(monitor.overruns()).isZero();
            }
        });
    }

    @Test
    void portOfAContainerIsAnnounced() throws Exception {
        afterFirstContainer("link show br0", (changes, counter) -> {
            int before = counter.ports.get();
            assertThatCode(() -> run("ip link set veth0000002 master br0")).doesNotThrowAnyException();
            await().until(() -> counter.ports.get() > before);
        });
    }

    @Test
    void furtherVethIntoAnotherNamespaceIsNoChange() throws Exception {
        Process container = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; read end").start();
        try {
            assertThat(container.getInputStream().read()).isEqualTo('\n');
            afterFirstContainer(
                    "link add web up master br0 type veth peer name eth0 netns " + container.pid() + "; link del web",
                    (changes, counter) -> assertThat(changes).isEmpty());
        } finally {
            container.destroy();
        }
    }

    @Test
    void furtherContainerOnABridgeIsNoChange() throws Exception {
        afterFirstContainer(
                "link add veth0000003 type veth peer name third; link set veth0000003 master br0;"
                        + " link set veth0000003 up; link del veth0000003",
                (changes, counter) -> assertThat(changes).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "link set veth0000002 up; link set second up; link show second",
                "link set second master br0 up",
                "link set veth0000001 nomaster",
                "link set br0 mtu 1400",
                "link add br1 type bridge",
                "address add 192.168.9.1/24 dev second",
                "link del br0"
            })
    void otherUseOfAVethOrBridgeIsAChange(String lines) throws Exception {
        afterFirstContainer(lines, (changes, counter) -> assertThat(changes).isNotEmpty());
    }

    @Test
    void deletedConflictingRouteIsReported() throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            run("ip route add 10.42.2.0/24 dev far");
            run("ip route add 10.42.3.0/24 dev far");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL);
                    KernelMonitor monitor = KernelMonitor.start(kernel, counter)) {
                monitor.watch(Set.of(Prefix.parse("10.42.2.0/24")));
                run("ip route del 10.42.3.0/24");
                run("ip route add 10.42.2.0/24 dev far table 99");
                run("ip route del 10.42.2.0/24 table 99");
                assertThat(counter.changes).hasValue(0);
                run("ip route del 10.42.2.0/24");
                await().until(() -> counter.changes.get() > 0);
                assertThat(counter.changes).hasValue(1);
            }
        });
    }

    @Test
    void brokenSocketIsReplaced() throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            LibC.Block one = new LibC.Block(Long.BYTES);
            one.buffer.putLong(0, 1);
            Deque<KernelMonitor.Source> sockets = new ArrayDeque<>();
            sockets.add(() -> {
                int notASocket = LibC.eventfd();
                LibC.write(notASocket, one, Long.BYTES);
                return new NetlinkSocket(notASocket);
            });
            sockets.add(() -> {
                throw new KernelException("cannot open a netlink socket", "EMFILE");
            });
            KernelMonitor.Source last = () -> KernelMonitor.open(1 << 20);
            try (KernelMonitor monitor = KernelMonitor.start(
                    port -> false,
                    counter,
                    () -> sockets.isEmpty() ? last.open() : sockets.remove().open())) {
                await().until(() -> counter.overruns.get() == 1);
                assertThat(counter.failures)
                        .containsExactly(
                                "cannot read the kernel's notifications: errno 88, the kernel rejected the request",
                                "cannot open a netlink socket");
                run("ip route add 10.42.5.0/24 dev far proto 114");
                await().until(() -> counter.changes.get() > 0);
                assertThat(monitor).isNotNull();
            }
        });
    }

    @Test
    void failingListenerEndsTheAgent() throws Exception {
        inside(() -> {
            Counter counter = new Counter() {
                @Override
                public void changed() {
                    throw new IllegalStateException("thrown by the test");
                }
            };
            try (Uncaught uncaught = new Uncaught();
                    KernelMonitor monitor = KernelMonitor.start(port -> false, counter, 1 << 20)) {
                run("ip route add 10.42.5.0/24 dev far proto 114");
                assertThat(uncaught.fault()).hasMessage("thrown by the test");
                assertThat(monitor).isNotNull();
            }
        });
    }

    @Test
    void lostNotificationsAreReported() throws Exception {
        inside(() -> {
            CountDownLatch held = new CountDownLatch(1);
            CountDownLatch hold = new CountDownLatch(1);
            AtomicInteger overruns = new AtomicInteger();
            KernelMonitor.Listener slow = new KernelMonitor.Listener() {
                @Override
                public void changed() {
                    held.countDown();
                    try {
                        hold.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }

                @Override
                public void overrun() {
                    overruns.incrementAndGet();
                }

                @Override
                public void failed(String reason) {
                    throw new IllegalStateException(reason);
                }
            };
            try (KernelMonitor monitor = KernelMonitor.start(port -> false, slow, 4096)) {
                run("ip route add 10.43.0.0/24 dev far proto 114");
                assertThat(held.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
                StringBuilder batch = new StringBuilder();
                for (int i = 0; i < 200; i++) {
                    batch.append("route add 10.42.").append(i).append(".0/24 dev far proto 114\n");
                }
                Namespace.feed("ip -batch -", batch.toString());
                assertThat(overruns).hasValue(0);
                hold.countDown();
                await().until(() -> overruns.get() > 0);
                // The kernel's drop counter in /proc confirms that the netlink socket's buffer was full (ENOBUFS).
                assertThat(dropped()).isPositive();
                assertThat(monitor).isNotNull();
            }
        });
    }

    /**
     * Returns how many netlink notifications the kernel has dropped in this network namespace. The numbers come from
     * {@code /proc/net/netlink}; see proc(5).
     */
    private static long dropped() throws IOException {
        return Files.readAllLines(Path.of("/proc/thread-self/net/netlink")).stream()
                .skip(1)
                .mapToLong(line -> Long.parseLong(line.strip().split("\\s+", -1)[8]))
                .sum();
    }

    @Test
    void monitoringContinuesAfterLostNotifications() throws Exception {
        inside(() -> {
            Counter counter = new Counter();
            try (KernelMonitor monitor = KernelMonitor.start(port -> false, counter, 2048)) {
                for (int round = 0; counter.overruns.get() == 0; round++) {
                    assertThat(round).isLessThan(100);
                    StringBuilder batch = new StringBuilder();
                    for (int i = 0; i < 1000; i++) {
                        batch.append("route replace 10.42.")
                                .append(i % 250)
                                .append(".0/24 dev far proto 114 mtu ")
                                .append(1000 + i)
                                .append('\n');
                    }
                    Namespace.feed("ip -batch -", batch.toString());
                }
                assertThat(dropped()).isPositive();
                int before = counter.changes.get() + counter.overruns.get();
                run("ip route flush proto 114");
                await().until(() -> counter.changes.get() + counter.overruns.get() > before);
                assertThat(monitor).isNotNull();
            }
        });
    }

    @Test
    void closeEndsTheThread() throws Exception {
        inside(() -> {
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                KernelMonitor monitor = KernelMonitor.start(kernel, new Counter());
                assertThat(running()).isOne();
                monitor.close();
                monitor.close();
                assertThat(running()).isZero();
            }
        });
    }

    private static long running() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("kernel-monitor"))
                .count();
    }
}
