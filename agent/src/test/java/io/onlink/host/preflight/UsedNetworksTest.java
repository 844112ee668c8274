package io.onlink.host.preflight;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.host.preflight.UsedNetworks.Connection;
import io.onlink.linux.Namespace;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsedNetworksTest {
    @TempDir
    Path root;

    static void write(Path root, String file, String text) throws Exception {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    @Test
    void connectionsOfBothFamiliesAreFound() throws Exception {
        write(root, "proc/thread-self/net/tcp", """
                  sl  local_address rem_address   st tx_queue
                   0: 0100007F:0016 00000000:0000 0A 00000000:00000000
                   1: 2101A8C0:0016 0503350A:D431 01 00000000:00000000
                   2: 2101A8C0:0016 0603350A:D431 06 00000000:00000000
                   3: 2101A8C0:0016 nonsense
                """);
        write(root, "proc/thread-self/net/tcp6", """
                   0: 0000000000000000FFFF00002101A8C0:0016 0000000000000000FFFF00000703350A:D431 01 00000000
                   1: 000042FD000000000000000001000000:0016 000042FD000000000000000002000000:D431 01 00000000
                """);
        Ip here = Ip.parse("192.168.1.33");
        assertThat(UsedNetworks.connections(root, Set.of(Prefix.parse("10.0.0.0/8"), Prefix.parse("fd42::/16"))))
                .containsExactlyInAnyOrder(
                        new Connection(here, Ip.parse("10.53.3.5"), true),
                        new Connection(here, Ip.parse("10.53.3.6"), false),
                        new Connection(here, Ip.parse("10.53.3.7"), true),
                        new Connection(Ip.parse("fd42::1"), Ip.parse("fd42::2"), true));
    }

    @Test
    @Tag("netns")
    void routesOfAllTablesAndAddressesAreFound() throws Exception {
        Namespace.inside(() -> {
            run("ip route add 10.50.7.0/24 dev far");
            run("ip route add blackhole 10.51.0.0/16");
            run("ip route add 100.100.100.100 dev far table 52");
            run("ip route add fd42:0:0:7::/64 dev far");
            run("ip route add unreachable fd42::/48");
            run("ip route add 10.42.2.0/24 via 192.0.2.2 dev tunl1 onlink proto 114");
            Prefix linkLocal = Prefix.parse("fe80::/10");
            try (LinuxKernel kernel = LinuxKernel.open("tunl1")) {
                assertThat(UsedNetworks.routes(kernel, dst -> dst.base().isUnicast() && !linkLocal.contains(dst)))
                        .extracting(Prefix::toString)
                        .containsExactlyInAnyOrder(
                                "10.42.1.0/32", "10.50.7.0/24", "100.100.100.100/32", "fd42:0:0:7::/64");
            }
        });
    }

    @Test
    @Tag("netns")
    void manyRoutesAreNotKept() throws Exception {
        Namespace.inside(() -> {
            Namespace.feed(
                    "ip -batch -",
                    IntStream.range(0, 60_000)
                            .mapToObj(i -> "route add " + new Ipv4(0x0a32_0000 + i) + " dev far\n")
                            .collect(Collectors.joining()));
            try (LinuxKernel kernel = LinuxKernel.open("tunl1")) {
                assertThat(UsedNetworks.routes(kernel, dst -> true))
                        .hasSizeLessThan(51_000)
                        .anyMatch(Prefix.parse("10.50.0.0/16")::equals);
            }
        });
    }

    @ParameterizedTest
    @Tag("netns")
    @CsvSource({
        "'',                                   10.50.0.0/16",
        "0.0.0.0/1 128.0.0.0/1,                10.50.0.0/16",
        "10.50.255.255/32,                     10.53.0.0/16",
        "10.32.0.0/11,                         10.64.0.0/16",
        "10.0.0.0/8 172.16.0.0/16,             172.17.0.0/16",
        "10.0.0.0/8 172.16.0.0/12,             192.168.0.0/16",
        "10.0.0.0/8 172.16.0.0/12 192.168.1.0/24,",
    })
    void prefixIsFree(String routes, String free) throws Exception {
        write(root, "etc/resolv.conf", "# nameserver 10.50.9.9\nnameserver 127.0.0.53\nnameserver ::1\n");
        write(root, "run/systemd/resolve/resolv.conf", "nameserver 192.168.1\nnameserver 10.51.0.2 \n");
        write(root, "proc/thread-self/net/tcp", "1: 2101A8C0:0016 0503340A:D431 06 00000000:00000000\n");
        Namespace.inside(() -> {
            for (String route : routes.isEmpty() ? new String[0] : routes.split(" ", -1)) {
                run("ip route add " + route + " dev far");
            }
            try (LinuxKernel kernel = LinuxKernel.open("tunl1")) {
                assertThat(UsedNetworks.freePrefix(kernel, root).map(Prefix::toString))
                        .isEqualTo(Optional.ofNullable(free));
            }
        });
    }
}
