package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads the state directory of an agent of ed694e4, and writes the same bytes again.
 * {@code OriginalStateTest} reads its file {@code before}.
 */
class ReleasedFormatsTest {
    @TempDir
    Path directory;

    @BeforeEach
    void copyFiles() throws IOException {
        for (String name : List.of("view", "places", "generation", "seniority")) {
            try (InputStream file = getClass().getResourceAsStream("/state-ed694e4/" + name)) {
                Files.write(directory.resolve(name), file.readAllBytes());
            }
        }
    }

    @Test
    void peersAreRead() {
        List<Advertisement> peers = PeerCacheFile.read(directory);
        assertThat(peers)
                .extracting(peer -> peer.name() + " " + peer.nodeIp() + " " + peer.subnets())
                .containsExactly("node2 172.31.7.2 [10.42.2.0/24]");
        assertThat(directory.resolve("view")).hasBinaryContent(PeerCacheFile.encode(peers));
    }

    @Test
    void rejoinAddressesAreRead() {
        List<Contact> addresses = RejoinFile.read(directory);
        assertThat(addresses).containsExactly(new Contact(Ipv4.parse("172.31.7.2"), 5114, 0));
        assertThat(directory.resolve("places")).hasBinaryContent(RejoinFile.encode(addresses));
    }

    @Test
    void generationAndSeniorityAreRead() {
        NodeStateFile state = new NodeStateFile(directory, new NodeName("node1"));
        List<Prefix> subnets = List.of(Prefix.parse("10.42.1.0/24"));
        assertThat(state.nextGeneration()).isEqualTo(2);
        assertThat(state.seniority(subnets)).isEqualTo(1);
        state.keep(2, 1, subnets);
        assertThat(directory.resolve("generation")).hasContent("2\n");
        assertThat(directory.resolve("seniority")).hasContent("1 10.42.1.0/24 node1\n");
    }
}
