package io.onlink.feature.encryption.xfrm;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.util.Optional;
import java.util.stream.Stream;

/** The sysctls that make the kernel ignore all IPsec policies on a link (Documentation/networking/ip-sysctl.rst). */
public final class XfrmSwitches {
    private XfrmSwitches() {}

    /** Which of them is set for the link with the node IP or a default gateway, and what to do; empty if none is. */
    public static Optional<String> problem(Dump dump, Ipv4 nodeIp) {
        // The loopback link has both by default, and carries no packets of peers.
        Stream<String> underlay = dump.links().stream()
                .filter(link -> link.addresses().stream()
                                .anyMatch(address -> address.local().equals(nodeIp))
                        || link.networks()
                                .anyMatch(network -> dump.gateways().stream().anyMatch(network::contains)))
                .map(Link::name)
                .filter(name -> !name.equals("lo"));
        return Stream.concat(underlay, Stream.of("all"))
                .flatMap(link -> Stream.of("conf/" + link + "/disable_xfrm", "conf/" + link + "/disable_policy"))
                .filter(name -> ProcFiles.read(name).orElse(0) != 0)
                .findFirst()
                .map(ProcFiles::sysctl)
                .map(name -> name + " is set, so the kernel lets unencrypted packets pass; set it to 0");
    }
}
