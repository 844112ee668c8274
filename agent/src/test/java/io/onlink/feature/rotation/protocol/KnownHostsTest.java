package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The node keys by which host a checks orders and receipts, from one run to the next. */
class KnownHostsTest {
    private final Random random = new Random(1);
    private final Exclusions exclusions = Exclusions.none();
    private final List<KnownNode> changed = new ArrayList<>();
    private final Advertisement b = newInstallation();
    private List<KnownNode> stored = List.of();
    private Hosts hosts = start();

    private Advertisement newInstallation() {
        return KeyedClaim.of("b 172.16.0.2 10.42.2.0/24", NodeKeyPair.generate(random))
                .signed();
    }

    private Hosts start() {
        return new Hosts(
                new NodeName("a"),
                new Stored<>(stored, all -> stored = all),
                new Stored<>(List.of(), all -> {}),
                new Forgettings(new Stored<>(List.of(), all -> {})),
                exclusions,
                (before, now) -> changed.add(now));
    }

    private void hear(Advertisement peer, long seconds) {
        hosts.update(List.of(peer), Set.of(), List.of(peer), seconds);
    }

    @Test
    void newNodeKeyIsReportedAndShownAsRecent() {
        hear(b, 10);
        hosts = start();
        hear(b, 20);
        assertThat(changed).isEmpty();
        assertThat(stored).containsExactly(KnownNode.of(b, 10));

        Advertisement other = newInstallation();
        hear(other, 30);
        assertThat(changed).containsExactly(KnownNode.of(other, 30)).isEqualTo(stored);
    }

    @Test
    void crashDoesNotBringARemovedHostBack() {
        hear(b, 10);
        assertThat(start().all()).hasSize(1);

        exclusions.add(new Removal(KnownNode.of(b, 10), KnownNode.NONE), 0);
        assertThat(start().all()).isEmpty();
    }

    @Test
    void hostWithARefusedClaimIsNoRecipient() {
        hosts.update(List.of(), Set.of(), List.of(b), 10);

        assertThat(hosts.all()).isEmpty();
        assertThat(hosts.refused()).map(Host::name).containsExactly(b.name());
    }
}
