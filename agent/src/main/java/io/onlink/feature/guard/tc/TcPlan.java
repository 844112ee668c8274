package io.onlink.feature.guard.tc;

import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.tc.FilterMessage.Slot;
import io.onlink.feature.guard.tc.TcLayout.Wanted;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.rtnetlink.QdiscMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Computes the requests that turn a device's filters into the wanted ones.
 *
 * <p>The kernel applies them one after the other, so their order matters. Final drop rules come first. A new accepting
 * node is added before the old one for the same packets is deleted.
 */
final class TcPlan {
    private final TcDevice device;
    private final boolean clsactCreated;
    private final List<Step> before = new ArrayList<>();
    private final List<Step> adds = new ArrayList<>();
    private final Map<Slot, BitSet> usedPlaces = new HashMap<>();

    /** Existing nodes that no wanted node has matched so far. */
    private final Map<Slot, Map<U32, Deque<FilterMessage>>> unclaimed = new HashMap<>();

    /**
     * One request to the kernel.
     *
     * @param text the equivalent {@code tc} command, for error messages
     */
    record Step(String text, Consumer<MessageWriter> request) {
        @Override
        public String toString() {
            return text;
        }
    }

    private TcPlan(TcDevice device, boolean clsactCreated) {
        this.device = device;
        this.clsactCreated = clsactCreated;
    }

    /** Whether the guard created the node. */
    static boolean isMarked(FilterMessage filter) {
        return filter.node() != null && (filter.node().mark() | 1) == TcLayout.MARK_CLSACT_CREATED;
    }

    /** Whether the mark in the final drop rules says that the guard created the device's clsact qdisc. */
    static boolean isMarkedAsCreated(TcDevice device) {
        return device.filters().stream()
                .anyMatch(filter -> filter.node() != null && filter.node().mark() == TcLayout.MARK_CLSACT_CREATED);
    }

    /**
     * Returns the requests in order. Empty if the device has exactly the wanted filters.
     *
     * @param clsactCreated whether the guard created the device's clsact qdisc, if there is one
     * @throws KernelException if another program uses a preference of the guard, or a bucket is full
     */
    static List<Step> between(TcDevice device, GuardTable table, boolean clsactCreated) throws KernelException {
        checkForForeignFilters(device);
        TcPlan plan = new TcPlan(device, clsactCreated || !device.hasClsact());
        return plan.steps(device.tunnel() ? TcLayout.tunnel(table) : TcLayout.underlay(table));
    }

    private List<Step> steps(List<Wanted> wanted) throws KernelException {
        for (FilterMessage filter : device.filters()) {
            if (filter.node() != null) {
                Slot slot = slot(filter);
                usedPlaces.computeIfAbsent(slot, any -> new BitSet()).set(filter.place());
                unclaimed
                        .computeIfAbsent(slot, any -> new HashMap<>())
                        .computeIfAbsent(unmarked(filter.node()), any -> new ArrayDeque<>())
                        .add(filter);
            }
        }
        if (!device.hasClsact()) {
            before.add(new Step(
                    "tc qdisc add dev " + device.name() + " clsact",
                    request -> QdiscMessage.writeClsact(request, device.index())));
        }
        List<Wanted> missing = new ArrayList<>();
        for (Wanted one : wanted) {
            if (!isInstalled(one)) {
                missing.add(one);
            }
        }
        for (Wanted one : missing) {
            if (one.isFinalDrop()) {
                add(one);
            }
        }
        if (!device.tunnel()) {
            addTables();
        }
        for (Wanted one : missing) {
            if (!one.isFinalDrop()) {
                add(one);
            }
        }
        List<Step> all = new ArrayList<>(before);
        all.addAll(adds);
        unclaimed
                .values()
                .forEach(nodes -> nodes.values().forEach(same -> same.forEach(node -> all.add(delete(node)))));
        return all;
    }

    private boolean isInstalled(Wanted one) {
        Deque<FilterMessage> same =
                unclaimed.getOrDefault(one.slot(), Map.of()).getOrDefault(one.node(), new ArrayDeque<>());
        for (FilterMessage node : same) {
            if (node.place() >= one.low() && node.place() <= one.high()) {
                same.remove(node);
                return true;
            }
        }
        return false;
    }

    private void addTables() {
        for (Slot table : TcLayout.tables()) {
            if (device.filters().stream().noneMatch(filter -> isTable(filter, table))) {
                adds.add(step(
                        "add",
                        table,
                        " divisor " + TcLayout.BUCKETS,
                        request -> FilterMessage.writeTable(request, device.index(), table, TcLayout.BUCKETS)));
            }
        }
    }

    private void add(Wanted one) throws KernelException {
        BitSet places = usedPlaces.computeIfAbsent(one.slot(), any -> new BitSet());
        int place = places.nextClearBit(one.low());
        if (place > one.high()) {
            place = one.low();
            before.add(removeNodeAt(one, place));
        }
        places.set(place);
        int at = place;
        U32 node = one.isFinalDrop() && clsactCreated ? marked(one.node()) : one.node();
        adds.add(step(
                "add",
                one.slot(),
                " " + node,
                request -> FilterMessage.writeNode(request, device.index(), one.slot(), at, node)));
    }

    /** Deletes the node at a position that a wanted node must have. */
    private Step removeNodeAt(Wanted one, int place) throws KernelException {
        for (Deque<FilterMessage> same :
                unclaimed.getOrDefault(one.slot(), Map.of()).values()) {
            for (FilterMessage node : same) {
                if (node.place() == place) {
                    same.remove(node);
                    return delete(node);
                }
            }
        }
        throw new KernelException(
                "the tc packet guard supports at most " + TcLayout.PER_BUCKET
                        + " subnets of this node, or of peers whose node IPs have the same last octet; use nftables",
                "");
    }

    private Step delete(FilterMessage node) {
        Slot slot = slot(node);
        return step(
                "del",
                slot,
                " " + node.node(),
                request -> FilterMessage.writeDelete(request, device.index(), slot, node.handle()));
    }

    private Step step(String verb, Slot slot, String what, Consumer<MessageWriter> request) {
        return new Step("tc filter " + verb + " dev " + device.name() + " ingress " + slot + what, request);
    }

    private static Slot slot(FilterMessage filter) {
        return new Slot(filter.pref(), filter.protocol(), filter.table(), filter.bucket());
    }

    private static U32 unmarked(U32 node) {
        return node.mark() == TcLayout.MARK_CLSACT_CREATED
                ? new U32(node.matches(), node.jump(), node.drop(), TcLayout.MARK)
                : node;
    }

    private static U32 marked(U32 node) {
        return new U32(node.matches(), node.jump(), node.drop(), TcLayout.MARK_CLSACT_CREATED);
    }

    /**
     * Throws if another program uses a preference of the guard: if that has a filter of another kind or protocol, or
     * nodes but none of the guard.
     */
    private static void checkForForeignFilters(TcDevice device) throws KernelException {
        for (FilterMessage filter : device.filters()) {
            boolean foreignNode = filter.node() != null
                    && device.filters().stream().noneMatch(other -> other.pref() == filter.pref() && isMarked(other));
            if (!filter.kind().equals(FilterMessage.U32_KIND) || !fits(device, filter) || foreignNode) {
                throw new KernelException(
                        "the packet guard needs preferences " + TcLayout.FIRST_PREF + " to " + TcLayout.LAST_PREF
                                + " of the ingress filters on " + device.name() + ", but another program has a "
                                + filter.kind() + " filter at " + filter.pref()
                                + "; move that filter to another preference",
                        "EEXIST");
            }
        }
    }

    private static boolean fits(TcDevice device, FilterMessage filter) {
        return TcLayout.filters(device.tunnel()).stream().anyMatch(slot -> isIn(filter, slot));
    }

    private static boolean isIn(FilterMessage filter, Slot slot) {
        return slot.pref() == filter.pref() && slot.protocol() == filter.protocol();
    }

    /**
     * Whether the device has the guard's filters for the other role: tunnel instead of underlay, or the reverse. That
     * happens after a rename or a changed setting.
     */
    static boolean hasFiltersOfOtherRole(TcDevice device) {
        return device.filters().stream().anyMatch(filter -> isMarked(filter) && !fits(device, filter));
    }

    /** Deletes the guard's nodes, except the final drop rules. Accepting nodes go first. */
    static List<Step> deleteNodes(TcDevice device) {
        TcPlan plan = new TcPlan(device, false);
        List<Step> steps = new ArrayList<>();
        for (FilterMessage filter : device.filters()) {
            if (isMarked(filter) && filter.pref() < TcLayout.FIRST_DROP_PREF) {
                steps.add(plan.delete(filter));
            }
        }
        return steps;
    }

    /**
     * Deletes the guard's hash tables. The kernel returns EBUSY for a moment after the nodes that referred to them were
     * deleted. A remaining table disappears with the device's last u32 filter, or is used again.
     */
    static List<Step> deleteTables(TcDevice device) {
        TcPlan plan = new TcPlan(device, false);
        List<Step> steps = new ArrayList<>();
        for (Slot table : TcLayout.tables()) {
            if (device.filters().stream().anyMatch(filter -> isTable(filter, table)) && hasMarkedFilter(device)) {
                steps.add(plan.step(
                        "del",
                        table,
                        "",
                        request -> FilterMessage.writeDelete(request, device.index(), table, table.table())));
            }
        }
        return steps;
    }

    /** Deletes the guard's filters for either role. The final drop rules go last. */
    static List<Step> deleteFilters(TcDevice device) {
        TcPlan plan = new TcPlan(device, false);
        List<Step> steps = new ArrayList<>();
        List<Slot> slots = new ArrayList<>(TcLayout.filters(true));
        slots.addAll(TcLayout.filters(false));
        for (Slot filter : slots) {
            boolean marked = device.filters().stream().anyMatch(one -> isMarked(one) && one.pref() == filter.pref());
            if (marked && device.filters().stream().anyMatch(one -> isIn(one, filter))) {
                steps.add(plan.step(
                        "del", filter, "", request -> FilterMessage.writeDelete(request, device.index(), filter, 0)));
            }
        }
        return steps;
    }

    private static boolean hasMarkedFilter(TcDevice device) {
        return device.filters().stream().anyMatch(TcPlan::isMarked);
    }

    private static boolean isTable(FilterMessage filter, Slot table) {
        return filter.divisor() != 0 && filter.table() == table.table() && filter.pref() == table.pref();
    }

    /** Deletes the clsact qdisc. */
    static Step deleteClsact(TcDevice device) {
        return new Step(
                "tc qdisc del dev " + device.name() + " clsact",
                request -> QdiscMessage.writeDelete(request, device.index()));
    }
}
