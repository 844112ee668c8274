package io.onlink.feature.guard.tc;

import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.tc.TcPlan.Step;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.TcUapi;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The generic actions that the guard's filters share: one per drop reason, which counts the dropped packets. */
final class TcActions {
    private TcActions() {}

    /** The guard's action for a reason. Null if it does not exist or the kernel does not support actions. */
    static @Nullable GactMessage find(NetlinkConnection connection, DropReason reason) throws KernelException {
        List<GactMessage> found = new ArrayList<>();
        GactMessage.request(connection.request(), TcLayout.action(reason));
        connection.execute(message -> {
            GactMessage action = GactMessage.decode(message);
            return action != null && found.add(action);
        });
        return found.isEmpty() ? null : found.get(0);
    }

    /** The steps that restore actions which are missing or do not drop. */
    static List<Step> repairs(NetlinkConnection connection) throws KernelException {
        List<Step> steps = new ArrayList<>();
        for (DropReason reason : DropReason.values()) {
            GactMessage action = find(connection, reason);
            if (action == null || action.verdict() != TcUapi.TC_ACT_SHOT) {
                int index = TcLayout.action(reason);
                steps.add(new Step(
                        "tc actions replace action drop index " + index,
                        request -> GactMessage.writeDrop(request, index)));
            }
        }
        return steps;
    }

    /** The steps that delete all existing actions. */
    static List<Step> removal(NetlinkConnection connection) throws KernelException {
        List<Step> steps = new ArrayList<>();
        for (DropReason reason : DropReason.values()) {
            if (find(connection, reason) != null) {
                int index = TcLayout.action(reason);
                steps.add(new Step(
                        "tc actions del action gact index " + index,
                        request -> GactMessage.writeDelete(request, index)));
            }
        }
        return steps;
    }

    /** Dropped packets by reason. */
    static Map<DropReason, Long> counts(NetlinkConnection connection) throws KernelException {
        Map<DropReason, Long> dropped = new EnumMap<>(DropReason.class);
        for (DropReason reason : DropReason.values()) {
            GactMessage action = find(connection, reason);
            if (action != null) {
                dropped.put(reason, action.packets());
            }
        }
        return dropped;
    }
}
