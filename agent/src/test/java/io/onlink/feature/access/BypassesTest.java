package io.onlink.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.Problem;
import io.onlink.linux.Namespace;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("netns")
class BypassesTest {
    @ParameterizedTest
    @CsvSource({
        "'', 10.42.1.2, true",
        "192.0.2.1, 10.42.1.2, true",
        "127.0.0.1, 10.42.1.2, false",
        "10.42.1.1, 10.42.1.2, false",
        "'', 172.17.0.2, false"
    })
    void portAtTheNodeIpIsNamed(String at, String target, boolean named) throws Exception {
        String iptables =
                "iptables-nft -t nat -A POSTROUTING -j MASQUERADE; iptables-nft -t nat -A PREROUTING %s -p tcp --dport 80 -j DNAT --to %s:5432"
                        .formatted(at.isEmpty() ? "" : "-d " + at, target);
        String nft =
                "nft 'table inet netavark { chain out { type nat hook postrouting priority 100; }; chain ports { %s tcp dport 80 dnat ip to %s:5432; }; }'"
                        .formatted(at.isEmpty() ? "" : "ip daddr " + at, target);
        for (String script : List.of(iptables, nft)) {
            Namespace.inside(() -> {
                Namespace.feed("sh -e", script);
                assertThat(new Bypasses(new AccessPolicy(Policies.config("access=enforce"), Policies.SUBNETS))
                                .problem()
                                .map(Problem::text)
                                .orElse("none"))
                        .endsWith(named ? "10.42.1.2:5432" : "none");
            });
        }
    }
}
