package io.onlink.feature.rotation.protocol;

import io.onlink.base.http.Json;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.proto.v1.Receipt;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Shows who has which keys. A node key's age counts from when this host first saw it, so no other host can lie about it. */
final class KeyTable {
    private static final Duration RECENT = Duration.ofDays(7);

    private KeyTable() {}

    private record Row(HostEntry host, Optional<Receipt> receipt, long now) {
        /** This host's own key has none, nor has that of a refused claim. */
        Optional<Duration> age() {
            long since = host.node().since();
            return since == 0 || host.node().key().isEmpty()
                    ? Optional.empty()
                    : Optional.of(Duration.ofSeconds(Math.max(0, now - since)));
        }

        boolean isRecent() {
            return age().filter(age -> age.compareTo(RECENT) < 0).isPresent();
        }

        List<String> meshKeys() {
            return OrderCodec.fingerprints(receipt.map(Receipt::getKeys).orElse(""));
        }

        Optional<String> obstacle() {
            return Hosts.obstacle(host)
                    .or(() -> receipt.isEmpty()
                            ? Optional.of(Planning.NO_ANSWER)
                            : Optional.of(Planning.NO_SETTING)
                                    .filter(any -> !receipt.get().getAcceptsKeys()));
        }

        List<String> cells() {
            return List.of(
                    host.name().text(),
                    host.node().address().map(HostAddress::toString).orElse(HostAddress.BEHIND_NAT),
                    host.node().key().map(NodeKey::fingerprint).orElse("-"),
                    age().map(KeyTable::text).orElse("-"),
                    meshKeys().isEmpty() ? "-" : String.join(",", meshKeys()),
                    Stream.concat(Stream.of("recent").filter(any -> isRecent()), obstacle().stream())
                            .collect(Collectors.joining("; ")));
        }

        Map<String, Object> json() {
            return Json.object(
                    "name", host.name(),
                    "node_ip", host.node().nodeIp(),
                    "node_key", host.node().key().map(NodeKey::fingerprint).orElse(""),
                    "first_seen",
                            age().isEmpty()
                                    ? ""
                                    : Instant.ofEpochSecond(host.node().since()),
                    "recent", isRecent(),
                    "mesh_keys", meshKeys(),
                    "obstacle", obstacle().orElse(""));
        }
    }

    /** The newest key is last. */
    private static Stream<Row> rows(List<HostEntry> hosts, Map<NodeName, Receipt> receipts, long now) {
        return hosts.stream()
                .sorted(Comparator.comparingLong((HostEntry host) -> host.node().since())
                        .thenComparing(HostEntry::name))
                .map(host -> new Row(host, Optional.ofNullable(receipts.get(host.name())), now));
    }

    /** {@code now} is in seconds since 1970. */
    static String text(List<HostEntry> hosts, Map<NodeName, Receipt> receipts, long now) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of("NAME", "NODE IP", "NODE KEY", "AGE", "MESH KEYS", ""));
        rows(hosts, receipts, now).forEach(row -> lines.add(row.cells()));
        String format = IntStream.range(0, lines.get(0).size() - 1)
                        .map(column -> lines.stream()
                                .mapToInt(line -> line.get(column).length())
                                .max()
                                .orElseThrow())
                        .mapToObj(width -> "%-" + width + "s  ")
                        .collect(Collectors.joining())
                + "%s";
        return lines.stream()
                .map(line -> String.format(format, line.toArray()).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    static String json(List<HostEntry> hosts, Map<NodeName, Receipt> receipts, long now) {
        return Json.lines(rows(hosts, receipts, now).map(Row::json).toList());
    }

    static String text(Duration age) {
        if (age.toHours() >= 2) {
            return age.toDays() >= 2 ? age.toDays() + " days" : age.toHours() + " h";
        }
        return age.toMinutes() >= 2 ? age.toMinutes() + " min" : age.toSeconds() + " s";
    }
}
