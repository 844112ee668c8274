package io.onlink.core.loop;

import io.onlink.base.inet.Prefix;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Link;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the changes of a pass that undo the work of another program. Only the loop's thread uses this class. */
final class Drift {
    private final String tunnel;

    // These fields describe the end of the previous pass. The MTU is 0 before the first pass.
    private boolean wasGood;
    private int tunnelMtu;
    private Set<Prefix> conflicts = Set.of();
    private List<Plan.Candidates> ways = List.of();

    Drift(String tunnel) {
        this.tunnel = tunnel;
    }

    void passed(PassReport report) {
        wasGood = report.result() != null && report.result().good();
        conflicts = report.conflicts();
        ways = report.result() == null ? List.of() : report.result().plan().peers();
    }

    /**
     * Returns the kernel changes of a pass that undid another program's work. Call it only if no peer or hop changed.
     * Adding a route where a conflicting route was is no repair, nor is {@code newMtu}, which follows the underlay.
     */
    List<Change> repairs(ReconcileResult result, Optional<Change.SetMtu> newMtu) {
        // The candidate ways must be unchanged too, because a way can get its link before any hop lists that way.
        if (!wasGood || result.applied().isEmpty() || !result.plan().peers().equals(ways)) {
            return List.of();
        }
        return result.applied().stream()
                .filter(change -> !(change instanceof Change.AddRoute add
                        && conflicts.contains(add.route().dst())))
                .filter(change -> !isRoutine(change) && !isRenewal(change, result))
                .filter(change -> !newMtu.equals(Optional.of(change)))
                .toList();
    }

    /**
     * Returns whether a kernel change is no sign of drift, because it is also needed in normal operation. Unused links,
     * ports and WireGuard peers are deleted some time after their last use. Also, udev sets the reverse-path filter of
     * each new link, WireGuard moves endpoints, and unreachable routes are removed for new underlay addresses.
     */
    static boolean isRoutine(Change change) {
        return change instanceof Change.DeleteLink
                || change instanceof Change.DeleteWireGuardPeer
                || change instanceof Change.SetLooseFilter
                || change instanceof Change.SetWireGuardEndpoint
                || (change instanceof Change.SetUnreachable route && !route.present())
                || (change instanceof Change.SetUdpPort port && !port.open());
    }

    /** Returns whether {@code change} adds back a WireGuard peer that the same pass deleted only to reset it. */
    private static boolean isRenewal(Change change, ReconcileResult result) {
        return change instanceof Change.SetWireGuardPeer set
                && result.applied()
                        .contains(new Change.DeleteWireGuardPeer(
                                set.link(), set.peer().key()));
    }

    /**
     * Returns this pass's change of the tunnel's MTU, if the underlay's MTU has changed. A change that only restores
     * the MTU of the previous pass does not count.
     */
    Optional<Change.SetMtu> newMtu(ReconcileResult result) {
        int before = tunnelMtu;
        tunnelMtu = result.dump().link(tunnel).map(Link::mtu).orElse(0);
        return result.applied().stream()
                .filter(Change.SetMtu.class::isInstance)
                .map(Change.SetMtu.class::cast)
                .filter(set -> before != 0 && set.link().equals(tunnel) && set.mtu() != before)
                .findFirst();
    }
}
