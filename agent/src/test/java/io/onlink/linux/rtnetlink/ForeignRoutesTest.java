package io.onlink.linux.rtnetlink;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.Datagrams;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkConnection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host with 100,000 routes of other programs, like a BGP router. */
@Tag("netns")
class ForeignRoutesTest {
    private static final int MANY = 100_000;
    private static final Route OURS = Route.plain(Prefix.parse("10.42.2.0/24"), Ipv4.parse("172.16.0.2"));

    private static void addForeign() throws Exception {
        Namespace.feed(
                "ip -batch -",
                IntStream.range(0, MANY)
                        .mapToObj(i -> "route add 20." + (i >> 16) + "." + (i >> 8 & 255) + "." + (i & 255)
                                + " dev far proto static\n")
                        .collect(Collectors.joining()));
        run("ip route add 10.42.4.0/24 via 172.16.0.4 dev tunl1 onlink proto 114 table 99");
    }

    /** Counts the bytes received from the kernel. */
    private static final class Counted implements Datagrams {
        private final Datagrams real;
        long bytes;

        Counted(Datagrams real) {
            this.real = real;
        }

        @Override
        public int port() {
            return real.port();
        }

        @Override
        public void send(LibC.Block message, int length) throws KernelException {
            real.send(message, length);
        }

        @Override
        public int receive(LibC.Block into, int flags) {
            int length = real.receive(into, flags);
            bytes += Math.max(length, 0);
            return length;
        }

        @Override
        public void close() {
            real.close();
        }
    }

    @Test
    void kernelFiltersForeignRoutes() throws Exception {
        inside(() -> {
            try (Counted before = new Counted(NetlinkConnection.connect());
                    Counted after = new Counted(NetlinkConnection.connect())) {
                run("ip route add 10.42.2.0/24 via 172.16.0.2 dev tunl1 onlink proto 114");
                KernelDump few = KernelDump.take(
                        new NetlinkConnection(() -> before), Namespace.TUNNEL, Set.of(), new WireGuardLinks());
                addForeign();
                KernelDump many = KernelDump.take(
                        new NetlinkConnection(() -> after), Namespace.TUNNEL, Set.of(), new WireGuardLinks());
                assertThat(few.dump().table().routes()).containsExactly(OURS);
                assertThat(many.dump().table()).isEqualTo(few.dump().table());
                assertThat(after.bytes).isEqualTo(before.bytes);
            }
        });
    }

    @Test
    void nexthopInForeignGroupIsKept() throws Exception {
        inside(() -> {
            run("ip nexthop add id 5 via 172.16.0.2 dev tunl1 onlink proto 114");
            run("ip nexthop add id 6 via 172.16.0.3 dev tunl1 onlink proto 114");
            run("ip nexthop add id 77 group 5/6");
            run("ip route add 10.77.0.0/16 nhid 77");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                List<Change> away = kernel.dump().table().nexthops().stream()
                        .<Change>map(Change.DeleteNexthop::new)
                        .toList();
                assertThat(kernel.apply(away))
                        .extracting(Failure::toString)
                        .containsExactly(
                                "ip nexthop del id 5 via 172.16.0.2: EBUSY, the foreign nexthop group 77 contains it;"
                                        + " delete that group first",
                                "ip nexthop del id 6 via 172.16.0.3: EBUSY, the foreign nexthop group 77 contains it;"
                                        + " delete that group first");
                assertThat(run("ip route show")).startsWith("10.77.0.0/16 nhid 77");
                run("ip nexthop del id 77");
                kernel.dump();
                assertThat(kernel.apply(away)).isEmpty();
            }
        });
    }

    @Test
    void foreignRoutesStay() throws Exception {
        inside(() -> {
            addForeign();
            String foreign = run("ip route show table all proto static");
            assertThat(foreign.lines()).hasSize(MANY);
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.apply(List.of(new Change.AddRoute(OURS)))).isEmpty();
                assertThat(kernel.dump().table().routes()).containsExactly(OURS);
                assertThat(kernel.apply(List.of(new Change.DeleteRoute(OURS)))).isEmpty();
                assertThat(kernel.dump().table().routes()).isEmpty();
            }
            assertThat(run("ip route show table all proto static").equals(foreign))
                    .as("the foreign routes are as they were")
                    .isTrue();
            assertThat(run("ip route show table 99")).contains("10.42.4.0/24");
        });
    }
}
