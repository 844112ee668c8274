package io.onlink.core.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Change;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The installed routes, the desired routes, and the {@code ip} commands from one to the other. */
class RouteDiffTest {
    private static boolean all(Prefix dst) {
        return true;
    }

    private static boolean none(Prefix dst) {
        return false;
    }

    private static List<String> changes(String installed, String desired, Predicate<Prefix> mayDelete) {
        return RouteDiff.between(Tables.of(installed), Tables.of(desired), route -> mayDelete.test(route.dst()))
                .stream()
                .map(Change::toString)
                .toList();
    }

    private static Arguments row(String name, String installed, String desired, String... changes) {
        return Arguments.of(name, installed, desired, Arrays.asList(changes));
    }

    static List<Arguments> rows() {
        return List.of(
                row("no routes", "", ""),
                row("equal tables", "10.42.2.0/24 via 172.16.165.2", "10.42.2.0/24 via 172.16.165.2"),
                row(
                        "a new peer",
                        "10.42.2.0/24 via 172.16.165.2",
                        "10.42.2.0/24 via 172.16.165.2\n10.42.3.0/24 via 172.16.165.3",
                        "ip route add 10.42.3.0/24 via 172.16.165.3"),
                row(
                        "a removed peer",
                        "10.42.2.0/24 via 172.16.165.2\n10.42.3.0/24 via 172.16.165.3",
                        "10.42.3.0/24 via 172.16.165.3",
                        "ip route del 10.42.2.0/24 via 172.16.165.2"),
                row(
                        "a new and a removed peer: additions come first",
                        "10.42.2.0/24 via 172.16.165.2",
                        "10.42.3.0/24 via 172.16.165.3",
                        "ip route add 10.42.3.0/24 via 172.16.165.3",
                        "ip route del 10.42.2.0/24 via 172.16.165.2"),
                row(
                        "a smaller path MTU",
                        "10.42.2.0/24 via 172.16.165.2",
                        "10.42.2.0/24 via 172.16.165.2 mtu lock 1280 advmss 1240",
                        "ip route replace 10.42.2.0/24 via 172.16.165.2 mtu lock 1280 advmss 1240"),
                row(
                        "the full path MTU again, with a nexthop object",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2 mtu lock 1280 advmss 1240",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2",
                        "ip route replace 10.42.2.0/24 nhid 5 via 172.16.165.2"),
                row(
                        "a new gateway of the nexthop object, with a path MTU",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2 mtu lock 1280 advmss 1240",
                        "id 5 via 172.16.165.9\n10.42.2.0/24 nhid 5 via 172.16.165.9 mtu lock 1280 advmss 1240",
                        "ip nexthop replace id 5 via 172.16.165.9"),
                row(
                        "a new gateway",
                        "10.42.2.0/24 via 172.16.165.2",
                        "10.42.2.0/24 via 172.16.165.9",
                        "ip route replace 10.42.2.0/24 via 172.16.165.9"),
                row(
                        "a longer prefix is another destination",
                        "10.42.2.0/24 via 172.16.165.2",
                        "10.42.2.0/25 via 172.16.165.2",
                        "ip route add 10.42.2.0/25 via 172.16.165.2",
                        "ip route del 10.42.2.0/24 via 172.16.165.2"),
                row(
                        "an altered route, whose key may differ",
                        "10.42.2.0/24 via 172.16.165.2 (altered)",
                        "10.42.2.0/24 via 172.16.165.2",
                        "ip route del 10.42.2.0/24 via 172.16.165.2 (altered)",
                        "ip route add 10.42.2.0/24 via 172.16.165.2"),
                row(
                        "an altered route beside the desired one",
                        "10.42.2.0/24 via 172.16.165.7 (altered)\n10.42.2.0/24 via 172.16.165.2",
                        "10.42.2.0/24 via 172.16.165.2",
                        "ip route del 10.42.2.0/24 via 172.16.165.7 (altered)"),
                row(
                        "two altered routes: deletions come first",
                        "10.42.2.0/24 via 172.16.165.7 (altered)\n10.42.2.0/24 via 172.16.165.8 (altered)",
                        "10.42.2.0/24 via 172.16.165.2",
                        "ip route del 10.42.2.0/24 via 172.16.165.7 (altered)",
                        "ip route del 10.42.2.0/24 via 172.16.165.8 (altered)",
                        "ip route add 10.42.2.0/24 via 172.16.165.2"),
                row(
                        "two equal altered routes, such as metric 5 and 6",
                        "10.42.2.0/24 via 172.16.165.2 (altered)\n10.42.2.0/24 via 172.16.165.2 (altered)",
                        "10.42.2.0/24 via 172.16.165.2",
                        "ip route del 10.42.2.0/24 via 172.16.165.2 (altered)",
                        "ip route del 10.42.2.0/24 via 172.16.165.2 (altered)",
                        "ip route add 10.42.2.0/24 via 172.16.165.2"),
                row(
                        "the desired route behind a wrong one",
                        "10.42.2.0/24 via 172.16.165.9\n10.42.2.0/24 via 172.16.165.2",
                        "10.42.2.0/24 via 172.16.165.2",
                        "ip route del 10.42.2.0/24 via 172.16.165.9"),
                row(
                        "two wrong routes",
                        "10.42.2.0/24 via 172.16.165.8\n10.42.2.0/24 via 172.16.165.9",
                        "10.42.2.0/24 via 172.16.165.2",
                        "ip route del 10.42.2.0/24 via 172.16.165.9",
                        "ip route replace 10.42.2.0/24 via 172.16.165.2"));
    }

    static List<Arguments> nexthopRows() {
        return List.of(
                row(
                        "a nexthop object is added before its route",
                        "",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2",
                        "ip nexthop add id 5 via 172.16.165.2",
                        "ip route add 10.42.2.0/24 nhid 5 via 172.16.165.2"),
                row(
                        "a nexthop object is deleted after its route",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2",
                        "",
                        "ip route del 10.42.2.0/24 nhid 5 via 172.16.165.2",
                        "ip nexthop del id 5 via 172.16.165.2"),
                row(
                        "a new gateway: one change for all routes",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2\n"
                                + "10.42.3.0/24 nhid 5 via 172.16.165.2",
                        "id 5 via 172.16.165.9\n10.42.2.0/24 nhid 5 via 172.16.165.9\n"
                                + "10.42.3.0/24 nhid 5 via 172.16.165.9",
                        "ip nexthop replace id 5 via 172.16.165.9"),
                row(
                        "an altered nexthop object",
                        "id 5 via 172.16.165.2 (altered)\n10.42.2.0/24 nhid 5 via 172.16.165.2 (altered)",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2",
                        "ip nexthop replace id 5 via 172.16.165.2",
                        "ip route del 10.42.2.0/24 nhid 5 via 172.16.165.2 (altered)",
                        "ip route add 10.42.2.0/24 nhid 5 via 172.16.165.2"),
                row(
                        "a plain route gets a nexthop object",
                        "10.42.2.0/24 via 172.16.165.2",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2",
                        "ip nexthop add id 5 via 172.16.165.2",
                        "ip route replace 10.42.2.0/24 nhid 5 via 172.16.165.2"),
                row(
                        "a route loses its nexthop object",
                        "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2",
                        "10.42.2.0/24 via 172.16.165.2",
                        "ip route replace 10.42.2.0/24 via 172.16.165.2",
                        "ip nexthop del id 5 via 172.16.165.2"),
                row(
                        "a subnet moves to another peer",
                        "id 5 via 172.16.165.2\nid 6 via 172.16.165.3\n10.42.2.0/24 nhid 5 via 172.16.165.2",
                        "id 5 via 172.16.165.2\nid 6 via 172.16.165.3\n10.42.2.0/24 nhid 6 via 172.16.165.3",
                        "ip route replace 10.42.2.0/24 nhid 6 via 172.16.165.3"),
                row("an unused nexthop object", "id 5 via 172.16.165.2", "", "ip nexthop del id 5 via 172.16.165.2"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"rows", "nexthopRows"})
    void changesLeadToDesiredTable(String name, String installed, String desired, List<String> changes) {
        assertThat(changes(installed, desired, RouteDiffTest::all)).containsExactlyElementsOf(changes);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"rows", "nexthopRows"})
    void keptDestinationsLoseNoRoute(String name, String installed, String desired, List<String> changes) {
        Set<String> wanted = Set.copyOf(Tables.of(desired).routes().stream()
                .map(route -> route.dst().toString())
                .toList());
        assertThat(changes(installed, desired, RouteDiffTest::none))
                .allMatch(change -> !change.startsWith("ip route del") || wanted.contains(change.split(" ", -1)[3]));
    }

    @Test
    void keptRouteKeepsItsNexthopObject() {
        String installed = """
                id 5 via 172.16.165.2
                id 6 via 172.16.165.3
                10.42.2.0/24 nhid 5 via 172.16.165.2
                10.42.3.0/24 nhid 6 via 172.16.165.3
                """;
        assertThat(changes(installed, "", dst -> dst.equals(Prefix.parse("10.42.3.0/24"))))
                .containsExactly(
                        "ip route del 10.42.3.0/24 nhid 6 via 172.16.165.3", "ip nexthop del id 6 via 172.16.165.3");
    }

    @Test
    void keptAlteredRouteKeepsItsNexthopObject() {
        String installed = "id 5 via 172.16.165.2\n10.42.2.0/24 nhid 5 via 172.16.165.2 (altered)";
        assertThat(changes(installed, "", RouteDiffTest::none)).isEmpty();
    }
}
