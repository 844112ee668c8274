package io.onlink.feature.grants;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrantAdviceTest {
    /** The line sends the mesh key, so it must not log in at an address that may lead to another machine. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            10.0.0.2;  --node-name=b --seed=10.0.0.1;           b 10.0.0.2 --renew | ssh root@10.0.0.2 onlink join
            192.0.2.2; --node-name=b --seed=192.0.2.1;          b 192.0.2.2 --renew | ssh root@192.0.2.2 onlink join
            10.0.0.2;  --node-name=b --seed=192.0.2.1;          b 10.0.0.2 --renew | onlink join
            10.0.0.2;  --node-name=b --public-ip=203.0.113.2;   --node-ip 10.0.0.2 | onlink join
            10.0.0.2;  --node-name=web-0a1b2c3d --ephemeral=on; from a join token
            10.0.0.2;  --node-name=web0a1b2c3d --ephemeral=on;  from a join token
            """)
    void hostThatIsOutGetsALineThatReachesOnlyThatHost(String nodeIp, String flags, String end) throws ConfigException {
        String all = "--config=/dev/null --subnet=auto --overlay-cidr=10.50.0.0/16 " + flags;
        Config config = FreshHost.reader().read(List.of(all.split(" ", -1)), Map.of());

        assertThat(GrantAdvice.of(config, Ipv4.parse(nodeIp)).reconnection()).endsWith(end);
    }
}
