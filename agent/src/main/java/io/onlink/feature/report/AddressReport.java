package io.onlink.feature.report;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.util.Optional;

/** Reports that this host has lost its node IP, or the link of that address. Most other problems follow from it. */
public final class AddressReport implements Subsystem {
    /** This is the advice for a host with a link-local address (RFC 3927). */
    public static final String NO_LEASE =
            "see 'ip -br address'; a DHCP client takes an address in 169.254.0.0/16 if it gets no lease";

    private final TunnelSettings links;
    private final ProblemLog problems;

    /** This is the name of the last link that had the node IP. */
    private String card = "";

    public AddressReport(TunnelSettings links, History history) {
        this.links = links;
        this.problems = new ProblemLog(history);
    }

    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (result != null) {
            problems.update(problem(result.dump(), report.members().alive() > 0).stream()
                    .toList());
        }
    }

    /**
     * Returns what is wrong with the node IP.
     *
     * @param heard whether another agent answers. A link that is down and a link-local address do no harm then
     */
    Optional<Problem> problem(Dump dump, boolean heard) {
        Ipv4 nodeIp = links.nodeIp();
        Link link = LinkPlan.underlay(dump, links).orElse(null);
        card = link == null ? card : link.name();
        String text;
        if (link == null) {
            text = "no link has the node IP " + nodeIp;
        } else if (!heard && (!link.up() || dump.noCarrier().contains(card))) {
            text = link.name() + ", the link of the node IP " + nodeIp + (link.up() ? ", has no carrier" : ", is down");
        } else if (!heard && nodeIp.isLinkLocal()) {
            text = "the node IP " + nodeIp + " is link-local, and no other host answers";
        } else {
            return Optional.empty();
        }
        boolean fallback = dump.link(card).stream()
                .flatMap(one -> one.addresses().stream())
                .anyMatch(address -> address.local().isLinkLocal());
        return Optional.of(Code.NODE_IP.error(text).advise(fallback ? NO_LEASE : "see 'ip -br address'"));
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problems.current().forEach(to::problem);
    }
}
