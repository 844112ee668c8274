package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.NodeStateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host is cloned with its state directory. The clone gets another name, but keeps the subnet. */
class ClonedHostTest {
    private static final List<Prefix> SUBNETS = List.of(Prefix.parse("10.42.2.0/24"));

    @TempDir
    Path original;

    @TempDir
    Path clone;

    @Test
    void aCloneCannotTakeItsOriginalsSubnet() throws IOException, InterruptedException {
        new NodeStateFile(original, new NodeName("web")).keep(1, 5, SUBNETS);
        for (String file : List.of("generation", "seniority")) {
            Files.copy(original.resolve(file), clone.resolve(file));
        }
        long seniority = new NodeStateFile(clone, new NodeName("app")).seniority(SUBNETS);
        DrivenAgent other = new DrivenAgent(0);
        other.events.gossip(
                Claims.alive("web 172.16.165.244 10.42.2.0/24 @5\napp 172.16.165.245 10.42.2.0/24 @" + seniority));
        other.step(0.1);
        assertThat(other.kernel.toString()).startsWith("10.42.2.0/24 via 172.16.165.244 ");
    }
}
