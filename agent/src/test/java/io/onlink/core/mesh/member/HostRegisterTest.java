package io.onlink.core.mesh.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.NodeName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** These tests check what the host "a" remembers about other hosts, also across restarts of its agent. */
class HostRegisterTest {
    private final Random random = new Random(1);
    private final MemoryFiles files = new MemoryFiles();
    private final Exclusions exclusions = Exclusions.none();
    private final List<KnownNode> changed = new ArrayList<>();
    private final Advertisement b = newInstallation();
    private Instant now = Instant.EPOCH;
    private HostRegister register = start();

    private Advertisement newInstallation() {
        return KeyedClaim.of("b 172.16.0.2 10.42.2.0/24", NodeKeyPair.generate(random))
                .signed();
    }

    private HostRegister start() {
        return new HostRegister(files.hosts(), exclusions::isRemoved, () -> now, new HostRegister.Listener() {
            @Override
            public void keyChanged(KnownNode before, KnownNode after) {
                changed.add(after);
            }
        });
    }

    private void hear(Advertisement peer, long seconds) {
        now = Instant.ofEpochSecond(seconds);
        Registers.hear(register, List.of(peer));
    }

    @Test
    void newNodeKeyIsReportedAndShownAsRecent() {
        hear(b, 10);
        register = start();
        hear(b, 20);
        assertThat(changed).isEmpty();
        assertThat(files.nodes).containsExactly(KnownNode.of(b, 10));

        Advertisement other = newInstallation();
        hear(other, 30);
        assertThat(changed).containsExactly(KnownNode.of(other, 30)).isEqualTo(files.nodes);
    }

    @Test
    void crashDoesNotBringARemovedHostBack() {
        hear(b, 10);
        assertThat(start().members()).hasSize(1);

        exclusions.add(new Removal(KnownNode.of(b, 10), KnownNode.NONE), 0);
        assertThat(start().members()).isEmpty();
    }

    @Test
    void removalSparesANewInstallationWithTheSameName() {
        hear(newInstallation(), 10);
        register.remove(new Removal(KnownNode.of(b, 10), KnownNode.NONE));

        assertThat(register.expects(b.name())).isTrue();
    }

    @Test
    void deathLeavesTheFileOfExpectedHostsUnchanged() {
        Advertisement c = Claims.one("c 172.16.0.3 10.42.3.0/24");
        Registers.hear(register, List.of(b, c));
        List<KnownNode> before = files.nodes;
        hear(c, 10);

        assertThat(register.gone()).hasSize(1);
        assertThat(files.nodes).isEqualTo(before);
    }

    @Test
    void reservationsKeepTheirOrderAcrossARestart() {
        Advertisement c = Claims.one("c 172.16.0.3 10.42.3.0/24");
        Registers.hear(register, List.of(b, c));
        hear(b, 10);
        Registers.hear(register, List.of());

        assertThat(start().reserved().oldestFirst())
                .hasToString("[c 172.16.0.3 10.42.3.0/24, b 172.16.0.2 10.42.2.0/24]");
    }

    @Test
    void forgottenHostHoldsNothingAfterACrashBetweenTwoWrites() {
        hear(b, 10);
        Registers.hear(register, List.of());
        List<ReservedSubnets.Reserved> outdated = files.reserved;
        register.forget(List.of(b.name()));
        files.reserved = outdated;

        assertThat(outdated).hasSize(1);
        assertThat(start().reserved().oldestFirst()).isEmpty();
    }

    @Test
    void hostThatMovesToADeadHostsAddressReplacesIt() {
        hear(b, 10);
        register = start();
        register.startAs(Claims.one("a 172.16.0.2 10.42.1.0/24"));
        Registers.hear(register, List.of());

        assertThat(files.nodes).isEmpty();
    }

    @Test
    void oldestFormerHostIsDroppedAtTheLimit() {
        for (int i = 0; i <= HostRegister.MAX_FORMER; i++) {
            hear(Claims.ephemeral("s" + i + " 172.16.1.1 10.42.9.0/24"), i);
        }
        Registers.hear(register, List.of());

        assertThat(register.former()).hasSize(HostRegister.MAX_FORMER);
        assertThat(register.former().get(0).node().name()).hasToString("s1");
    }

    @Test
    void hostThatWasLostFirstMakesRoomAtTheLimit() {
        hear(b, 10);
        Registers.hear(
                register,
                IntStream.range(0, HostRegister.MAX_HOSTS)
                        .mapToObj(i -> Claims.one("n" + i + " 172.20." + i / 250 + "." + (i % 250 + 1)))
                        .toList());

        assertThat(files.nodes).hasSize(HostRegister.MAX_HOSTS);
        assertThat(register.expects(new NodeName("b"))).isFalse();
    }
}
