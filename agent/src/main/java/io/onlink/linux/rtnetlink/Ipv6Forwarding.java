package io.onlink.linux.rtnetlink;

import io.onlink.base.error.IoErrors;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns IPv6 forwarding on without losing the host's default route (ip-sysctl.rst, {@code accept_ra}). */
public final class Ipv6Forwarding {
    private static final String CONF = ProcFiles.IPV6 + "conf/";
    /** The switch for all links, with a name as for {@link ProcFiles#read}. */
    public static final String ALL = CONF + "all/forwarding";

    private Ipv6Forwarding() {}

    public static boolean isOn() {
        return ProcFiles.read(ALL).orElse(0) != 0;
    }

    /**
     * The sysctls that get a value, in order, with names as for {@link ProcFiles#read}.
     *
     * <p>With forwarding on, a link with {@code accept_ra} 1 loses its routers, so it gets 2 first. The bridge does not:
     * a workload must not become the host's router.
     */
    public static Map<String, Integer> sysctls(String bridge) throws IOException {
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

        values.put(ALL, 1);
        return values;
    }

    static Optional<Failure> enable(Change.EnableIpv6Forwarding change) {
        try {
            for (Map.Entry<String, Integer> sysctl : sysctls(change.bridge()).entrySet()) {
                if (ProcFiles.read(sysctl.getKey()).orElse(0) != sysctl.getValue()) {
                    ProcFiles.write(sysctl.getKey(), sysctl.getValue());
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    new Failure(
                            change,
                            "EIO",
                            IoErrors.text(e)
                                    + "; on the host, set accept_ra to 2 on links that use router advertisements, then run this command"));
        }
    }
}
