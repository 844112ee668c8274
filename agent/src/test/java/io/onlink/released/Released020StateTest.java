package io.onlink.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.RejoinFile;
import io.onlink.extension.original.OriginalState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the state directory of 0.2.0, which has added IPv6 subnets. */
class Released020StateTest {
    private static final Path STATE = Recorded.copyOf("state-330e1892");

    @Test
    void peersAndTheirAddressesAreRead() {
        assertThat(PeerCacheFile.read(STATE))
                .map(peer -> peer.name() + " " + peer.nodeIp() + " " + peer.subnets() + " "
                        + peer.run().version())
                .containsExactly("h2 172.31.7.2 [10.42.2.0/24, fd42:0:0:2::/64] 0.2.0");
        assertThat(RejoinFile.read(STATE)).containsExactly(new Contact(Ipv4.parse("172.31.7.2"), 5114, 0));
    }

    @Test
    void generationAndSeniorityAreRead() {
        NodeStateFile state = new NodeStateFile(STATE, new NodeName("h1"));

        assertThat(state.nextGeneration()).isEqualTo(2);
        assertThat(state.subnets()).hasToString("[10.42.1.0/24, fd42:0:0:1::/64]");
        assertThat(state.seniority(state.subnets())).isEqualTo(1);
    }

    @Test
    void sysctlsAndLinksAreRead(@TempDir Path directory) throws IOException {
        OriginalState original = Recorded.notes(STATE, directory);

        assertThat(original.sysctls())
                .hasSize(6)
                .containsEntry("ip_forward", 0)
                .containsEntry("../ipv6/conf/eth0/accept_ra", 1);
        assertThat(original.hasMade("mybr0", OptionalInt.of(5))).isTrue();
    }
}
