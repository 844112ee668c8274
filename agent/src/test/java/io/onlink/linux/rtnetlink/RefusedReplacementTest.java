package io.onlink.linux.rtnetlink;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.FakeKernel;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.model.Route;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An old route is deleted only after its replacement exists, in the real and in the fake kernel. */
@Tag("netns")
class RefusedReplacementTest {
    private static final String OURS = "ip route show proto 114";
    private static final Nexthop PEER = new Nexthop(2, Ipv4.parse("172.16.0.2"), true);
    private static final Nexthop NEW = new Nexthop(3, Ipv4.parse("172.16.0.3"), true);
    private static final Nexthop MISSING = new Nexthop(99, Ipv4.parse("172.16.0.2"), true);

    private static Prefix subnet(int i) {
        return Prefix.parse("10." + (i >> 8) + "." + (i & 255) + ".0/24");
    }

    private static Route plain(int i) {
        return Route.plain(subnet(i), PEER.gateway());
    }

    private static List<String> errors(List<Failure> failures) {
        return failures.stream()
                .map(failure -> failure.change() + ": " + failure.errno())
                .toList();
    }

    private static List<String> replaceByWhatIsNotThere(Kernel kernel) throws Exception {
        Route old = Route.through(subnet(2), PEER);
        Route plain = plain(3);
        assertThat(kernel.apply(
                        List.of(new Change.AddNexthop(PEER), new Change.AddRoute(old), new Change.AddRoute(plain))))
                .isEmpty();
        return errors(kernel.apply(List.of(
                new Change.ReplaceRoute(old, Route.through(subnet(2), MISSING)),
                new Change.ReplaceRoute(plain, Route.through(subnet(3), MISSING)),
                new Change.DeleteNexthop(PEER))));
    }

    @Test
    void oldRouteStaysIfReplacementFails() throws Exception {
        inside(() -> {
            FakeKernel fake = new FakeKernel("172.16.165.33/24", true, Namespace.TUNNEL);
            fake.apply(List.of(
                    new Change.CreateLink(Namespace.TUNNEL, "veth", Ipv4.ANY), new Change.SetUp(Namespace.TUNNEL)));
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                List<String> refused = replaceByWhatIsNotThere(kernel);
                assertThat(run(OURS)).isEqualTo("""
                        10.0.2.0/24 nhid 2 via 172.16.0.2 dev tunl1 onlink
                        10.0.3.0/24 via 172.16.0.2 dev tunl1 onlink""");
                assertThat(refused)
                        .hasSize(3)
                        .allMatch(text -> text.matches("ip (route replace .*: EINVAL|nexthop del .*: EBUSY)"));
                assertThat(replaceByWhatIsNotThere(fake)).isEqualTo(refused);
                assertThat(fake.dump().table()).isEqualTo(kernel.dump().table());
            }
        });
    }

    @Test
    void onlyFailedReplacementsKeepTheOldRoute() throws Exception {
        inside(() -> {
            List<Change> additions = new ArrayList<>(List.of(new Change.AddNexthop(NEW)));
            List<Change> replacements = new ArrayList<>();
            for (int i = 0; i < 1000; i++) {
                additions.add(new Change.AddRoute(plain(i)));
                Route after = Route.through(subnet(i), i % 7 == 0 ? MISSING : NEW);
                replacements.add(new Change.ReplaceRoute(plain(i), after));
            }
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.apply(additions)).isEmpty();
                List<Failure> failures = kernel.apply(replacements);
                assertThat(failures)
                        .hasSize(143)
                        .allMatch(failure -> failure.errno().equals("EINVAL"));
                List<Route> routes = kernel.dump().table().routes();
                assertThat(routes).hasSize(1000);
                assertThat(routes).filteredOn(route -> route.nexthop() == 0).hasSize(143);
            }
        });
    }
}
