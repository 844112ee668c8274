package io.onlink.core.mesh.member;

import io.onlink.core.mesh.Advertisement;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Decides when a silent peer loses its routes because it may have only a mesh key that this host has deleted. The peer
 * has 18 s ({@link KeyProofs#GRACE}) to prove that it has a remaining key. If no peer does, this host may have deleted
 * the wrong key. Times are nanoseconds of a monotonic clock.
 */
final class KeyExpiry {
    private final KeyProofs proofs;
    private final BooleanSupplier hearsPeerWithKey;
    private final BooleanSupplier keepsRoutesAlone;

    /** When this host was last paused or isolated. Peers' time to prove a remaining mesh key restarts then. */
    private OptionalLong interruptedAt = OptionalLong.empty();

    private boolean keyMayBeWrong;

    KeyExpiry(KeyProofs proofs, BooleanSupplier hearsPeerWithKey, BooleanSupplier keepsRoutesAlone) {
        this.proofs = proofs;
        this.hearsPeerWithKey = hearsPeerWithKey;
        this.keepsRoutesAlone = keepsRoutesAlone;
    }

    /**
     * Returns why a silent peer keeps its routes; empty if it has not proven in time that it has a remaining mesh key.
     *
     * @param known the reason to keep the routes that the peer's liveness probe has given
     * @param silentSince when gossip stopped hearing the peer. Its time for the proof does not start earlier
     */
    Optional<Silence> judge(Advertisement advert, Silence known, long silentSince, long now) {
        OptionalLong deletedAt = proofs.unprovenSince(advert);
        if (deletedAt.isEmpty()) {
            return Optional.of(known);
        }
        long grace = KeyProofs.GRACE.toNanos();
        boolean overdue = now - deletedAt.getAsLong() >= grace && now - silentSince >= grace;
        if (!hearsPeerWithKey.getAsBoolean()) {
            keyMayBeWrong |= overdue && proofs.isPending();
            if (keepsRoutesAlone.getAsBoolean()) {
                interrupted(now);
                return Optional.of(overdue ? Silence.ISOLATED : known);
            }
        }
        return overdue && now - interruptedAt.orElse(now - grace) >= grace ? Optional.empty() : Optional.of(known);
    }

    void interrupted(long now) {
        interruptedAt = OptionalLong.of(now);
    }

    void nobodyAnswers() {
        keyMayBeWrong = true;
    }

    boolean keyMayBeWrong() {
        keyMayBeWrong = keyMayBeWrong && !hearsPeerWithKey.getAsBoolean();
        return keyMayBeWrong;
    }
}
