package io.onlink.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleSettingsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --mass-departure-share=30         | mass-departure-share: 30 has no effect unless it is 100
            --mass-departure-share=100        |
            --probe=false                     |
            --probe=false --wireguard=auto    | wireguard: auto has no effect with probe: false
            --guard=tc --relay=auto           | relay: auto has no effect with guard: tc
            --probe=false --path-mtu          | path-mtu: true has no effect with probe: false
            --relay=off --relay-limit=5       | relay-limit: 5 has no effect with relay: off
            --encrypt=require --direct=auto   | direct: auto has no effect with encrypt: require
            --encrypt=require --udp=always    | udp: always has no effect with encrypt: require
            --fast-path                       |
            --fast-path --masquerade=false    | fast-path: true has no effect without bridge and masquerade
            --service-hosts=db@a              | service-hosts: db@a has no effect without an authority
            --access=off --allow=a:all        | allow: a:all has no effect with access: off
            """)
    void namedSettingWithoutEffectIsFound(String flags, String note) throws Exception {
        Config config =
                FreshHost.reader().read(List.of(("--config=/dev/null --subnet=auto " + flags).split(" ", 0)), Map.of());

        assertThat(IdleSettings.of(config)).isEqualTo(note == null ? List.of() : List.of(note));
    }
}
