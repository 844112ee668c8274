package io.onlink.feature.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.grant.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PublicAddressTest {
    private static final Ipv4 OWN = Ipv4.parse("172.31.1.2");
    private static final Ipv4 OLD = Ipv4.parse("203.0.113.2");
    private static final Ipv4 NEW = Ipv4.parse("203.0.113.77");

    private final List<Ipv4> moves = new ArrayList<>();
    private Optional<Ipv4> found = Optional.empty();

    private String status(String setting, Optional<Grant> grant, boolean reached) throws Exception {
        Config config = FreshHost.reader()
                .read(
                        List.of(
                                "--config=/dev/null",
                                "--node-name=b",
                                "--subnet=10.42.1.0/24",
                                "--public-ip=" + setting),
                        Map.of());
        PublicAddress address =
                new PublicAddress(config, OWN, grant, found, Optional.of(OLD), moves::add, Statuses.history());
        assertThat(address.advertised()).contains(OLD);
        address.found(Optional.of(new AddressCheck.Finding(NEW, Ipv4.parse("198.51.100.2"), reached)));
        return Statuses.of(address).problems().toString();
    }

    @Test
    void autoMovesOnlyAfterItWasReached() throws Exception {
        assertThat(status("auto", Optional.empty(), false)).contains("at 203.0.113.77, but cannot connect");
        assertThat(moves).isEmpty();
        assertThat(status("auto", Optional.empty(), true)).isEqualTo("[]");
        assertThat(moves).containsExactly(NEW);
    }

    @Test
    void fixedAddressAndGrantGetTheCommand() throws Exception {
        assertThat(status("203.0.113.2", Optional.empty(), true))
                .contains("'onlink invite | ssh root@203.0.113.77 onlink join'");
        assertThat(status(
                        "auto",
                        Optional.of(new Grant("b", List.of(OWN, OLD), List.of(Prefix.parse("10.42.1.0/24")))),
                        true))
                .contains("invite b 203.0.113.77 --renew --node-ip 172.31.1.2 --subnet 10.42.1.0/24 | ssh");
        assertThat(moves).isEmpty();
    }

    @Test
    void hostThatHasJustMovedWaits() throws Exception {
        found = Optional.of(OLD);
        status("auto", Optional.empty(), true);
        assertThat(moves).isEmpty();
    }
}
