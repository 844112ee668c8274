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
     * Returns the kernel changes of a pass that undid another program's work. Call it only if no peer or hop changed. A
     * route that is added after a conflicting route has gone does not count.
     *
     * @param newMtu the pass's adjustment to a new MTU of the underlay, which does not count either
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
     * Returns whether a kernel change is no sign of drift, because passes also make it in normal operation. They delete
     * unused links, ports and WireGuard peers, and the unreachable routes to new underlay addresses. They also correct
     * the reverse-path filter that udev sets on each new link, and the endpoints that WireGuard moves.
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
     * Returns the change with which this pass adjusted the tunnel to a new MTU of the underlay. It is empty if the pass
     * left the tunnel's MTU alone, or only set it back after another program had changed it.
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
