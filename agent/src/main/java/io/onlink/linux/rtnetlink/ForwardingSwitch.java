package io.onlink.linux.rtnetlink;

import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Family;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and sets the sysctl that turns on forwarding for all links of one IP version, and tells who has set it.
 *
 * <p>The kernel forwards with any value but 0. Onlink writes 2, whereas Docker, libvirt and administrators write 1. So
 * the value itself says whether anyone else wants this host to route, even if they decide that after Onlink has
 * started. Docker also relies on that difference: it sets the policy DROP only if it does not find the value 1.
 */
public final class ForwardingSwitch {
    public static final int FOR_MESH = Change.EnableForwarding.FOR_MESH;

    private static final String CONF = ProcFiles.IPV6 + "conf/";
    private static final String IPV6 = CONF + "all/forwarding";

    private ForwardingSwitch() {}

    /** Returns the name of the sysctl, as for {@link ProcFiles#read}. */
    public static String of(Family family) {
        return family == Family.IPV4 ? "ip_forward" : IPV6;
    }

    /** Returns the value, or 0 if the kernel lacks this IP version. */
    public static int read(Family family) {
        return ProcFiles.read(of(family)).orElse(0);
    }

    /** Returns whether another program has enabled forwarding for the packets that arrive on this link alone. */
    public static boolean isSetFor(String link, Family family) {
        String sysctl = family == Family.IPV4 ? "conf/" + link + "/forwarding" : CONF + link + "/force_forwarding";
        return ProcFiles.read(sysctl).orElse(0) == 1;
    }

    /**
     * Returns the sysctls that turn IPv6 forwarding on without a loss of the default route, in order and
     * with names as for {@link ProcFiles#read}.
     *
     * <p>With forwarding on, a link with {@code accept_ra} 1 loses its routers, so it gets 2 first. The bridge does
     * not: a workload must not become the host's router.
     */
    public static Map<String, Integer> ipv6Sysctls(String bridge) throws IOException {
        Map<String, Integer> values = new LinkedHashMap<>();
        for (String link : ProcFiles.links()) {
            if (ProcFiles.read(CONF + link + "/forwarding").orElse(0) != 0) {
                // Listed so that cleanup restores it: the switch for all links overwrites it.
                values.put(CONF + link + "/forwarding", 1);
            } else if (!List.of("all", "default", "lo", bridge).contains(link)
                    && ProcFiles.read(CONF + link + "/accept_ra").orElse(0) == 1) {
                values.put(CONF + link + "/accept_ra", 2);
            }
        }

        values.put(IPV6, FOR_MESH);
        return values;
    }

    static Optional<Failure> enableIpv6(Change.EnableIpv6Forwarding change) {
        try {
            for (Map.Entry<String, Integer> sysctl :
                    ipv6Sysctls(change.bridge()).entrySet()) {
                if (ProcFiles.read(sysctl.getKey()).orElse(0) != sysctl.getValue()) {
                    ProcFiles.write(sysctl.getKey(), sysctl.getValue());
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(new Failure(
                    change,
                    "EIO",
                    IoErrors.text(e)
                            + "; on the host, set accept_ra to 2 on links that use router"
                            + " advertisements, then run this command"));
        }
    }
}
