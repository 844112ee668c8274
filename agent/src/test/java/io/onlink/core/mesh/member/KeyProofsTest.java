package io.onlink.core.mesh.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The mesh key "old" is deleted while b is a peer. */
class KeyProofsTest {
    private static final Advertisement B = Claims.one("b 172.16.165.2 10.42.2.0/24");
    private static final long MINUTE = TimeUnit.MINUTES.toNanos(1);

    private List<String> stored = List.of("old", "new", "newer");
    private KeyProofs proofs;

    @BeforeEach
    void start() {
        proofs = new KeyProofs(stored, lines -> stored = lines);
        proofs.keys(List.of("new", "newer"), 0);
    }

    private void passForAMinute(boolean applied, Advertisement... peers) {
        proofs.afterPass(List.of(peers), applied, 0);
        proofs.afterPass(List.of(peers), applied, MINUTE);
    }

    @Test
    void eachDeletionNeedsANewProof() {
        proofs.gossipFrom(B.nodeIp(), B.boot());
        proofs.probeFrom(B.nodeIp());

        proofs.keys(List.of("newer"), MINUTE);
        assertThat(proofs.unprovenSince(B)).hasValue(MINUTE);

        proofs.gossipFrom(B.nodeIp(), B.boot());
        assertThat(proofs.unprovenSince(B)).isEmpty();
    }

    @Test
    void deletionEndsWhenProofsAndRoutesAreComplete() {
        passForAMinute(true, B);
        assertThat(proofs.isPending()).as("without a proof").isTrue();

        proofs.probeFrom(B.nodeIp());
        passForAMinute(false, B);
        assertThat(proofs.isPending()).as("with other routes in the kernel").isTrue();

        proofs.afterPass(List.of(B), true, 0);
        proofs.afterPass(List.of(B), true, 1);
        assertThat(proofs.isPending()).as("before the peers are saved").isTrue();

        passForAMinute(true, B);
        assertThat(proofs.isPending()).isFalse();
    }

    @Test
    void restartGivesNoPeerAProof() {
        assertThat(proofs.mayStore(B)).isTrue();
        start();
        proofs.restored(B);
        assertThat(proofs.unprovenSince(B)).isPresent();

        passForAMinute(true);
        assertThat(proofs.mayStore(B)).as("the next run would trust it").isFalse();

        proofs.probeFrom(B.nodeIp());
        assertThat(proofs.mayStore(B)).isTrue();
    }
}
