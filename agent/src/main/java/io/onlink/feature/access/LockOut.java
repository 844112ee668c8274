package io.onlink.feature.access;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the connections that a change of the access rules would cut, so that {@code onlink set} can refuse it.
 * The evidence is in the kernel: open connections, and the packets that the mode count has noted.
 */
public record LockOut(Config before, Config after, List<Prefix> subnets, Senders senders) {
    /** The reasons on this host. Each one needs the decision of a person. */
    public List<String> risks() {
        if (after.access() != Config.AccessMode.ENFORCE) {
            return List.of();
        } else if (before.access() == Config.AccessMode.OFF) {
            return List.of("access=enforce may cut off hosts, and only count shows which;"
                    + " let the usual traffic run with that mode first: "
                    + Denial.forHost(after, "onlink set access=count"));
        }
        try {
            if (before.access() == Config.AccessMode.COUNT && !AccessTable.exists()) {
                return List.of("the access rules have counted nothing, because the kernel does not have them;"
                        + " start the agent first");
            }
            return risks(DenialLog.read(), OpenConnections.read());
        } catch (KernelException | IOException e) {
            return List.of("cannot tell which connections the access rules would cut: " + e.getMessage());
        }
    }

    public List<String> risks(DenialLog log, List<Flow> open) {
        boolean counted = before.access() == Config.AccessMode.COUNT;
        AccessPolicy old = AccessPolicy.now(before, subnets);
        AccessPolicy next = AccessPolicy.now(after, subnets);
        List<Flow> working = open.stream()
                .filter(flow -> counted
                        || old.decide(flow, senders.owner(flow.source())).passes())
                .toList();
        Map<AccessRule, String> risks = new LinkedHashMap<>();
        for (Denial one : Denial.among(working, next, senders)) {
            risks.put(
                    one.rule(),
                    "the access rules would cut the open connection from " + one + "; to keep it, add allow+="
                            + one.rule());
        }
        for (Denial one : Denial.among(counted ? log.flows() : List.of(), next, senders)) {
            risks.putIfAbsent(
                    one.rule(), "access=enforce would deny " + one + "; to allow it, add allow+=" + one.rule());
        }
        List<String> shown =
                new ArrayList<>(risks.values().stream().limit(Denial.MOST_SHOWN).toList());
        if (risks.size() > shown.size()) {
            shown.add("further missing rules: " + (risks.size() - shown.size()));
        }
        if (counted && !after.allow().containsAll(before.allow())) {
            shown.add("count has not shown who needs the rules that this change removes;"
                    + " change allow first, and access later");
        }
        if (counted && log.full()) {
            shown.add("the list of denials is full, so it may lack connections; its entries expire after ten minutes");
        }
        return shown;
    }
}
