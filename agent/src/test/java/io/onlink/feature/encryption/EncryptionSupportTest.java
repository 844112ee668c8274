package io.onlink.feature.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.core.mesh.Feature;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A host without ESP that counts on WireGuard. */
class EncryptionSupportTest {
    private static final String OBSTACLE = "no module esp4";

    @Test
    void requireStartsOnlyWithTheCarrier() throws Exception {
        Encryption.Support support = new Encryption.Support(Set.of(Feature.ENCRYPT_REQUIRED), OBSTACLE, true);
        assertThat(support.with(Set.of(Feature.WIREGUARD)).wireGuard()).isTrue();
        assertThatThrownBy(() -> support.with(Set.of())).hasMessage("encrypt: no module esp4");
    }

    @Test
    void preferStartsWithoutIt() throws Exception {
        assertThat(new Encryption.Support(Set.of(), OBSTACLE, true)
                        .with(Set.of())
                        .wireGuard())
                .isFalse();
    }
}
