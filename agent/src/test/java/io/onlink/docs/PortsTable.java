package io.onlink.docs;

import io.onlink.base.config.Listen;
import io.onlink.base.config.Seed;
import io.onlink.feature.carrier.CarrierKind;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.path.probe.Probes;
import io.onlink.linux.model.Outer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the tables of ports and kernel modules from the carriers. */
final class PortsTable {
    private static final String HEAD =
            "| traffic | needed for |\n|---|---|\n" + row("TCP and UDP port " + Seed.DEFAULT_PORT, "gossip, always");

    private PortsTable() {}

    /** What most firewalls between hosts have to pass.  */
    static String common() {
        return HEAD + rows(kind -> kind.purpose().matches("`mode: (sit|vti)`") ? "" : outer(kind), Outer.ESP);
    }

    static String all() {
        return HEAD
                + rows(PortsTable::outer, Outer.ESP)
                + row(
                        "TCP port " + Listen.METRICS.port(),
                        "health and metrics; by default only for members and this host's workloads")
                + row(
                        "TCP port " + Seed.DEFAULT_PORT + " inside the tunnel",
                        "a sign of life from a host whose agent is silent")
                + row("TCP and UDP port 53 inside the tunnel and on the bridge", "`dns: true`")
                + row("UDP port 67 on the bridge", "`dhcp: true`")
                + row(inside(Probes.PORT), "probes")
                + rows(kind -> inside(kind.needs().innerPort()));
    }

    static String modules() {
        return "| module | needed for |\n|---|---|\n"
                + rows(kind -> kind.needs().module(), "esp4", "xfrm_user")
                + row("nft_fib_inet", "the check of sources, access rules, masquerading")
                + row("nft_ct", "access rules, masquerading")
                + row("nft_chain_nat, nft_nat, nft_masq", "masquerading");
    }

    private static String outer(CarrierKind kind) {
        return kind.format().outer().map(Outer::toString).orElse("");
    }

    private static String inside(int port) {
        return port == 0 ? "" : "UDP port " + port + " inside the tunnel";
    }

    /** A row for each need that is not empty. */
    private static String rows(Function<CarrierKind, String> need, Object... ofEncryption) {
        Map<String, Set<String>> purposes = new TreeMap<>();
        Stream.of(ofEncryption)
                .forEach(one -> purposes.put(one.toString(), new LinkedHashSet<>(List.of("encryption"))));
        Selection.KINDS.forEach(kind -> purposes.computeIfAbsent(need.apply(kind), any -> new LinkedHashSet<>())
                .add(kind.purpose()));
        purposes.remove("");
        return purposes.entrySet().stream()
                .map(one -> row(one.getKey(), String.join(", ", one.getValue())))
                .collect(Collectors.joining());
    }

    private static String row(String need, String purpose) {
        return "| " + need + " | " + purpose + " |\n";
    }
}
