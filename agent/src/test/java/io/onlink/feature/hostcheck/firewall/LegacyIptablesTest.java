package io.onlink.feature.hostcheck.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.linux.Namespace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
class LegacyIptablesTest {
    @Test
    void onlyTableThatDropsPacketsCounts() throws Exception {
        Namespace.inside(() -> {
            assertThat(LegacyIptables.drops()).as("no table").isFalse();
            Namespace.run("iptables-legacy -S");
            assertThat(LegacyIptables.drops()).as("empty table").isFalse();
            Namespace.run("iptables-legacy -A FORWARD -i tunl0 -j ACCEPT");
            assertThat(LegacyIptables.drops()).as("accepting rule").isFalse();
            Namespace.run("iptables-legacy -A INPUT -s 192.0.2.1 -j REJECT");
            assertThat(LegacyIptables.drops()).as("rejecting rule").isTrue();
            Namespace.run("iptables-legacy -F");
            Namespace.run("iptables-legacy -P FORWARD DROP");
            assertThat(LegacyIptables.drops()).as("policy").isTrue();
        });
    }
}
