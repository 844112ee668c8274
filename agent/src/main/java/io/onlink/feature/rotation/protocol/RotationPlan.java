package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
import java.util.List;
import java.util.Map;

/**
 * A rotation that has not begun.
 *
 * @param recipients the only hosts that get the new key, this one included
 * @param leftBehind the other hosts, each with the reason
 */
record RotationPlan(Ballot ballot, List<HostEntry> recipients, Map<NodeName, String> leftBehind, Options options) {
    /**
     * Whom a rotation may leave behind.
     *
     * @param force hosts that cannot take part
     * @param removal hosts that appear after the command has begun. The removed host may be among them
     */
    record Options(boolean force, boolean removal) {}
}
