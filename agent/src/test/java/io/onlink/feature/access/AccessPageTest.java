package io.onlink.feature.access;

import static io.onlink.feature.access.Policies.PEERS;
import static io.onlink.feature.access.Policies.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.ConfigException;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.status.NodeStatus;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessPageTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            enforce | 10.42.1.2:5432     | web-1     | 200 | verdict allowed reason a rule allows it rule \
            web-*:tcp/5432@db-*
            enforce | [fd42:1::2]:5432   | web-1     | 200 | source fd42:2::1 sender web-1 access enforce verdict \
            allowed
            enforce | db-1:udp/53        | 10.42.5.9 | 200 | verdict denied reason no rule allows it fix onlink set \
            allow+=guest:udp/53@db-1
            enforce | db-1:icmp          | guest     | 200 | every host may ping
            count   | 10.42.1.2:22       | guest     | 200 | verdict counted
            off     | 10.42.1.2:22       | guest     | 200 | verdict allowed reason this host uses no access rules
            enforce | 192.0.2.1:22       | guest     | 200 | cover only this host
            enforce | 10.42.2.2:22       | guest     | 400 | only web-1 has the rules for 10.42.2.2; run this \
            command there, or see its recent denials with 'onlink status web-1'
            enforce | 10.42.1.2          | guest     | 400 | an address with a port
            enforce | fd42:1::2:5432     | guest     | 400 | [fd42::2]:icmp
            enforce | 10.42.1.2:all      | guest     | 400 | give one port
            enforce | 10.42.1.2:22       | nobody?   | 400 | is no peer
            enforce | 10.42.1.2:22       | fd42:5::2 | 400 | no address of that IP version
            """)
    void answerNamesTheDecidingRule(String mode, String target, String from, int code, String text)
            throws ConfigException {
        NodeStatus.Builder status = new NodeStatus.Builder(
                new NodeStatus.Self("db-1", Ipv4.parse("192.0.2.1"), Policies.SUBNETS, "test", "off"), false);
        status.view(new PeerView(PEERS, List.of()), true, Map.of());
        Response response = new AccessPage(config("allow=ops:all,web-*:tcp/5432@db-* access=" + mode), status.build())
                .response(URLEncoder.encode(target + " " + from, StandardCharsets.UTF_8), false);
        assertThat(response.status()).isEqualTo(code);
        assertThat(response.body().replaceAll("\\s+", " ")).contains(text);
    }
}
