package io.onlink.core.loop;

import io.onlink.base.inet.Prefix;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Link;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tells the changes that repair the work of another program from all other changes. For the loop's thread. */
final class Drift {
    private final String tunnel;

    // The state after the previous pass. The MTU is 0 before the first.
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

    /** The repairs in a pass whose peers and hops have not changed. A route that replaces a conflicting one is no repair, nor is an MTU that follows the underlay's. */
    List<Change> repairs(ReconcileResult result, Optional<Change.SetMtu> newMtu) {
        // A way through shared NAT gets its link before any hop lists that way.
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
     * Unused links, ports and WireGuard peers are deleted some time after their last use, udev sets the filter of each new link, WireGuard moves endpoints, and
     * unreachable routes give way to new addresses of the underlay.
     */
    static boolean isRoutine(Change change) {
        return change instanceof Change.DeleteLink
                || change instanceof Change.DeleteWireGuardPeer
                || change instanceof Change.SetLooseFilter
                || change instanceof Change.SetWireGuardEndpoint
                || (change instanceof Change.SetUnreachable route && !route.present())
                || (change instanceof Change.SetUdpPort port && !port.open());
    }

    /** The pass itself has deleted this WireGuard peer, because it was stuck. */
    private static boolean isRenewal(Change change, ReconcileResult result) {
        return change instanceof Change.SetWireGuardPeer set
                && result.applied()
                        .contains(new Change.DeleteWireGuardPeer(
                                set.link(), set.peer().key()));
    }

    /** The change of the tunnel's MTU, if the last pass wanted another value: then the underlay's MTU has changed. */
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
