package io.onlink.host.preflight;

import io.onlink.base.inet.Ipv4;
import io.onlink.extension.original.OriginalState;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Links;
import java.util.List;
import java.util.Optional;

/**
 * An ipip link that conflicts with the tunnel: it has an old node IP, or the current one under another name.
 *
 * @param ours whether an agent created it, by the notes in the state directory
 * @param foreign its addresses that no agent added
 * @param use a route or other object of another program that would be deleted with the link; empty if there is none
 */
record StaleTunnel(Link link, boolean ours, List<Link.Address> foreign, Optional<String> use) {
    StaleTunnel {
        foreign = List.copyOf(foreign);
    }

    /** Reads the notes and the kernel. */
    static StaleTunnel of(Link link, Links links, OriginalState before) throws KernelException {
        return new StaleTunnel(
                link,
                before.hasMade(link.name(), links.index(link.name())),
                link.foreignAddresses(),
                links.foreignUse(link.name(), link.ownIps()));
    }

    /** Why the link cannot be deleted, and what the operator can do; empty if it can. */
    Optional<String> objection(Ipv4 nodeIp) {
        String name = link.name();
        boolean fits = link.local().equals(nodeIp);
        if (!ours) {
            return Optional.of("delete it with `ip link del " + name + "`, "
                    + (fits ? "or set tunnel to " + name : "then the agent creates its own"));
        }
        String keep = ", which does not belong to Onlink and would be deleted with it; to keep both, "
                + (fits ? "set tunnel to " + name : "run `ip link set " + name + " type ipip local " + nodeIp + "`")
                + "; otherwise delete that ";
        return foreign.stream()
                .findFirst()
                .map(address -> "it has the address " + address + keep + "address")
                .or(() -> use.map(text -> "it carries the " + text + keep + "first"));
    }
}
