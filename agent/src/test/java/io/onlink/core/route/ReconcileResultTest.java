package io.onlink.core.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Table;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReconcileResultTest {
    /** A container may not write the switch of a link. The host's checks report that, and the mesh goes on. */
    @ParameterizedTest
    @CsvSource({"tunl0, true", "'', false"})
    void onlyForwardingOfTheWholeHostSpoilsAPass(String link, boolean good) {
        Failure refused = new Failure(new Change.EnableForwarding(link), "EROFS", "Read-only file system");
        ReconcileResult result = new ReconcileResult(
                PeerView.EMPTY, Plan.EMPTY, null, Table.EMPTY, List.of(), List.of(refused), true, List.of(), 1480);
        assertThat(result.good()).isEqualTo(good);
        assertThat(result.settled()).isFalse();
    }
}
