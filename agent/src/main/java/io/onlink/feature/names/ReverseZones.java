package io.onlink.feature.names;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The zones of reverse lookups that stay within the mesh (RFC 1035 section 3.5, RFC 3596 section 2.5). */
final class ReverseZones {
    private ReverseZones() {}

    /** The overlay counts only where it has an unreachable route. Otherwise the host's own name servers may know addresses in it. */
    static List<String> of(Config config, Peer self, Collection<Prefix> unreachable) {
        List<Prefix> overlay =
                config.overlay().stream().filter(unreachable::contains).toList();
        return Stream.concat(
                        overlay.stream(),
                        self.subnets().stream()
                                .filter(subnet -> overlay.stream().noneMatch(prefix -> prefix.contains(subnet))))
                .flatMap(ReverseZones::of)
                .toList();
    }

    /** A label has 8 or 4 bits, so a prefix needs up to 128 zones. */
    static Stream<String> of(Prefix prefix) {
        boolean ipv4 = prefix.family() == Family.IPV4;
        int bits = ipv4 ? 8 : 4;
        int labels = (prefix.length() + bits - 1) / bits;
        return IntStream.range(0, 1 << (labels * bits - prefix.length())).mapToObj(number -> {
            byte[] address = prefix.subnet(labels * bits, number).base().bytes();
            StringBuilder zone = new StringBuilder();
            for (int i = labels - 1; i >= 0; i--) {
                zone.append(
                                ipv4
                                        ? Integer.toString(address[i] & 0xff)
                                        : HexFormat.of().formatHex(address).substring(i, i + 1))
                        .append('.');
            }
            return zone + (ipv4 ? "in-addr.arpa" : "ip6.arpa");
        });
    }
}
