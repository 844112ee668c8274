package io.onlink.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsedNetworksTest {
    @TempDir
    Path root;

    @Test
    void routesNameServersAndConnectionsAreFound() throws Exception {
        write("proc/net/fib_trie", """
                Main:
                  +-- 0.0.0.0/0 3 0 5
                     |-- 0.0.0.0
                        /0 universe UNICAST
                     +-- 10.50.0.0/16 2 0 2
                        |-- 10.50.7.0
                           /24 link UNICAST
                           /26 link UNICAST
                        |-- 10.50.7.255
                           /32 link BROADCAST
                     |-- 10.51.0.0
                        /16 universe BLACKHOLE
                Id 52:
                     |-- 100.100.100.100
                        /32 universe UNICAST
                """);
        write("etc/resolv.conf", "# nameserver 10.9.9.9\nnameserver 127.0.0.53\nnameserver ::1\nsearch example.net\n");
        write("run/systemd/resolve/resolv.conf", "nameserver 192.168.1\nnameserver 10.52.0.2 \n");
        write("proc/net/tcp", """
                  sl  local_address rem_address   st tx_queue
                   0: 0100007F:0016 00000000:0000 0A 00000000:00000000
                   1: 2101A8C0:0016 0503350A:D431 01 00000000:00000000
                """);
        UsedNetworks used = UsedNetworks.of(root);
        assertThat(used.networks())
                .extracting(Prefix::toString)
                .containsExactly(
                        "10.50.7.0/24",
                        "10.50.7.0/26",
                        "100.100.100.100/32",
                        "127.0.0.53/32",
                        "::1/128",
                        "10.52.0.2/32",
                        "0.0.0.0/32",
                        "10.53.3.5/32");
        assertThat(used.partners()).containsExactly(Prefix.parse("10.53.3.5/32"));
        assertThat(used.freePrefix()).contains(Prefix.parse("10.51.0.0/16"));
    }

    @Test
    void ipv6RoutesAreFound() throws Exception {
        String none = "0".repeat(32);
        String rest = " " + none + " 00 " + none + " 00000100 00000001 00000000 00000001     eth0\n";
        String unreachable = "fd420000000000000000000000000000 30" + rest.replace("00000001     eth0", "00200200 lo");
        write("proc/net/ipv6_route", unreachable + "fd420000000000070000000000000000 40" + rest + none + " 00" + rest);
        assertThat(UsedNetworks.of(root).networks()).containsExactly(Prefix.parse("fd42:0:0:7::/64"));
    }

    @Test
    void manyRoutesAreNotKept() throws Exception {
        String routes = IntStream.range(0, 100_000)
                .mapToObj(i -> "|-- " + new Ipv4(0x2000_0000 + (i << 8)) + "\n/24 universe UNICAST\n")
                .collect(Collectors.joining());
        write("proc/net/fib_trie", routes + "|-- nonsense\n|-- 10.50.3.0\n/24 link UNICAST\n");
        UsedNetworks used = UsedNetworks.of(root);
        assertThat(used.networks()).hasSizeLessThan(11_000);
        assertThat(used.freePrefix()).contains(Prefix.parse("10.51.0.0/16"));
    }

    private void write(String file, String text) throws Exception {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    @ParameterizedTest
    @CsvSource({
        "'',                                   10.50.0.0/16",
        "0.0.0.0/1 128.0.0.0/1,                10.50.0.0/16",
        "10.50.255.255/32 10.51.0.0/16,        10.52.0.0/16",
        "10.32.0.0/11,                         10.64.0.0/16",
        "10.0.0.0/8 172.16.0.0/16,             172.17.0.0/16",
        "10.0.0.0/8 172.16.0.0/12,             192.168.0.0/16",
        "10.0.0.0/8 172.16.0.0/12 192.168.1.0/24,",
    })
    void prefixIsFree(String used, String free) {
        List<Prefix> networks = Stream.of(used.split(" ", -1))
                .filter(text -> !text.isEmpty())
                .map(Prefix::parse)
                .toList();
        assertThat(new UsedNetworks(networks, networks, List.of()).freePrefix().map(Prefix::toString))
                .isEqualTo(java.util.Optional.ofNullable(free));
    }
}
