package io.onlink.core.loop;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.LocalClaim;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.Failure;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the problems that the loop reports in the status after each pass. */
final class LoopProblems {
    /** The status lists at most this many changes that the kernel has refused, because there may be thousands. */
    private static final int MAX_FAILURES = 16;

    private List<Problem> refused = List.of();
    private List<NodeName> unconfirmed = List.of();

    /**
     * Returns the problems that the status shows after a pass, such as a refused route or a duplicate name.
     *
     * @param result null if the pass could not read or write the kernel; earlier refusals then stay in the list
     * @param broken the error text if {@code result} is null
     * @param claim tells whether another host uses this host's name
     */
    List<Problem> after(@Nullable ReconcileResult result, String broken, MemberTable members, LocalClaim claim) {
        List<Problem> problems = new ArrayList<>();
        if (result == null) {
            problems.add(Code.KERNEL.error(broken));
        } else if (result.failures().isEmpty() && !result.tunnelUp()) {
            refused = List.of(Code.KERNEL.error("the tunnel is not up"));
        } else {
            refused = result.failures().stream()
                    .limit(MAX_FAILURES)
                    .map(LoopProblems::of)
                    .toList();
        }
        problems.addAll(refused);
        claim.nameUsedBy()
                .ifPresent(other -> problems.add(Code.NAME_IN_USE
                        .error("the name " + claim.now().name() + " is in use by " + other + "; this host, "
                                + claim.now().nodeIp() + ", gets no traffic")
                        .run(
                                "rename one of the hosts, such as this one",
                                claim.now().name().renaming(claim.now().privateIp()))));
        if (members.keyMayBeWrong()) {
            problems.add(Code.WRONG_KEY
                    .error("a mesh key was deleted, and no peer answers under a remaining one")
                    .advise("compare the line 'gossip' of 'onlink status' with that of another host;"
                            + " if the keys differ, restore this host's key file"));
        }
        if (!unconfirmed.isEmpty()) {
            problems.add(
                    Code.UNCONFIRMED.note(
                            "no routes to " + Problem.some(unconfirmed)
                                    + " yet: for a minute after a change of the mesh key, a new host must show that key on the direct path"));
        }
        members.heard().filter(LoopProblems::isOld).map(LoopProblems::upgrade).forEach(problems::add);
        if (members.isolated() > 0) {
            problems.add(Code.ISOLATED
                    .error("this host may be isolated: no other node is heard, so all routes stay")
                    .advise("'ping' to the address of another host shows whether the network works"));
        }
        return problems;
    }

    /** Sets the new hosts that the status lists as yet to prove the new mesh key. Returns whether the list changed. */
    boolean unconfirmed(List<NodeName> names) {
        boolean changed = !names.equals(unconfirmed);
        unconfirmed = names;
        return changed;
    }

    /** Only a claim to a subnet counts, because the farewell of 0.8.0's {@code onlink reset} lacks the bit too. */
    private static boolean isOld(Advertisement peer) {
        return !peer.subnets().isEmpty() && !peer.features().contains(Feature.BASELINE);
    }

    private static Problem upgrade(Advertisement peer) {
        return Code.OLD_AGENT
                .error(peer.name() + " runs an agent that is older than 0.8.0, and no longer supported")
                .about(peer.name())
                .advise("upgrade " + peer.name() + "; see docs/upgrades.md");
    }

    private static Problem of(Failure failure) {
        return failure.foreign()
                ? Code.ROUTE_CONFLICT
                        .error(failure.change() + ": EEXIST, another program has a route to this destination")
                        .run(
                                "choose another subnet, or delete that route",
                                "ip route del " + failure.change().destination().orElseThrow())
                : Code.KERNEL.error(failure.toString());
    }
}
