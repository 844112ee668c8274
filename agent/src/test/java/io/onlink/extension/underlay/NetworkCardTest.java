package io.onlink.extension.underlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Table;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkCardTest {
    private static final Dump LAPTOP = new Dump(
            List.of(
                    link("lo", "", "127.0.0.1"),
                    link("docker0", "bridge", "172.17.0.1"),
                    link("eth0", "", "192.168.1.11"),
                    link("wlan0", "", "192.168.1.12"),
                    link("meta", "tun", "198.18.0.1"),
                    link("wg0", "wireguard", "10.2.0.2")),
            Table.EMPTY,
            Set.of(),
            false,
            false);

    private static Link link(String name, String kind, String address) {
        return new Link(name, kind, 1500, true, List.of(new Link.Address(Ipv4.parse(address), 24, Link.Maker.OTHER)));
    }

    @ParameterizedTest
    @CsvSource({
        "198.18.0.1,   true,  wlan0,      192.168.1.12",
        "10.2.0.2,     false, wlan0,      192.168.1.12",
        "198.18.0.1,   true,  meta wlan0, 192.168.1.12",
        "198.18.0.1,   true,  usb0,       192.168.1.11",
        "172.17.0.1,   true,  wlan0,      192.168.1.12",
        "192.168.1.11, false, wlan0,      192.168.1.11",
        "192.168.1.12, true,  usb0,       192.168.1.12"
    })
    void nodeIpStaysOnACard(String source, boolean byRule, String earlier, String nodeIp) {
        assertThat(NetworkCard.address(Ipv4.parse(source), byRule, LAPTOP, List.of(earlier.split(" ", -1))))
                .hasToString(nodeIp);
    }
}
