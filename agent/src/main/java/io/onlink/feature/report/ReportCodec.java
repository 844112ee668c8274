package io.onlink.feature.report;

import com.google.protobuf.InvalidProtocolBufferException;
import io.onlink.base.config.Setting;
import io.onlink.core.status.Report;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts reports to protobuf ({@code onlink/v1/report.proto}) and back. An instance is not thread-safe. */
public final class ReportCodec {
    private static final int MAX_SETTINGS = 64;
    private static final int MAX_BOOTS = 1024;
    private static final int FIXED_BYTES = 8 * 1024;
    private static final int PATH_BYTES = 512;

    /** An agent of 0.8.0 writes a colon after the key of a setting that may vary between hosts. */
    private static final Pattern SEPARATOR = Pattern.compile("=|: ");

    /** Caches the parsed settings by their text, because thousands of nodes report the same settings. */
    private final Map<List<String>, Settings> settings = new HashMap<>();

    private record Settings(Map<String, String> values, Set<String> defaults) {
        static Settings parse(String named, String defaults) {
            Map<String, String> values = settings(named + "\n" + defaults);
            return new Settings(
                    values,
                    defaults.isEmpty()
                            ? values.keySet().stream()
                                    .filter(key -> wasDefault(key, values.getOrDefault(key, "")))
                                    .collect(Collectors.toUnmodifiableSet())
                            : settings(defaults).keySet());
        }

        /** An agent of 0.8.0 does not tell which values are defaults. */
        private static boolean wasDefault(String key, String value) {
            return Setting.ofKey(key)
                    .filter(setting -> value.equals(
                            switch (setting) {
                                case OVERLAY_CIDR -> "10.0.0.0/8,100.64.0.0/10,172.16.0.0/12,192.168.0.0/16,fc00::/7";
                                case OVERLAY_UNREACHABLE, ACCEPT_KEYS, MASQUERADE, FORWARD_RULES -> "false";
                                case BRIDGE -> "none";
                                case HTTP -> "local";
                                case WIREGUARD -> "never";
                                case RELAY, ENCRYPT -> "off";
                                case MIN_PREFIX_LENGTH -> "48,8";
                                default -> setting.defaultText();
                            }))
                    .isPresent();
        }
    }

    /** The longest report with this many paths, in bytes. */
    public static int maxBytes(int paths) {
        return FIXED_BYTES + paths * PATH_BYTES;
    }

    public static byte[] encode(Report report) {
        var message = io.onlink.proto.v1.Report.newBuilder()
                .setProblems(report.problems())
                .setProblemCode(report.problemCode())
                .setProblem(report.problem())
                .setSettings(lines(report, false))
                .setDefaults(lines(report, true))
                .setPeers(report.peers())
                .setReached(report.reached())
                .setEncrypted(report.encrypted())
                .setAllPaths(report.allPaths())
                .setBadPaths(report.badPaths())
                .setRelayed(report.relayed());
        report.paths()
                .forEach(path -> message.addPaths(io.onlink.proto.v1.PeerPath.newBuilder()
                        .setPeer(path.peer())
                        .setVerdict(path.verdict())
                        .setUp(path.up())
                        .setCarrier(path.carrier())
                        .setText(path.text())));
        return message.build().toByteArray();
    }

    private static String lines(Report report, boolean defaults) {
        return report.settings().entrySet().stream()
                .filter(one -> report.defaults().contains(one.getKey()) == defaults)
                .map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining("\n"));
    }

    /** Decodes a report. Returns empty if the report is malformed, or has more than {@code maxPaths} paths. */
    public Optional<Report> decode(byte[] bytes, int maxPaths) {
        try {
            return Optional.of(io.onlink.proto.v1.Report.parseFrom(bytes))
                    .filter(message -> message.getPathsCount() <= maxPaths)
                    .map(this::report);
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    public static byte[] encodeBoots(Collection<Long> boots) {
        ByteBuffer bytes = ByteBuffer.allocate(boots.size() * Long.BYTES);
        boots.forEach(bytes::putLong);
        return bytes.array();
    }

    /** Decodes a list of boot ids of 8 bytes each. It returns at most as many as gossip remembers. */
    public static Stream<Long> decodeBoots(byte[] bytes) {
        return Stream.generate(ByteBuffer.wrap(bytes)::getLong).limit(Math.min(MAX_BOOTS, bytes.length / Long.BYTES));
    }

    private Report report(io.onlink.proto.v1.Report message) {
        Settings shared = settings.computeIfAbsent(
                List.of(message.getSettings(), message.getDefaults()),
                texts -> Settings.parse(texts.get(0), texts.get(1)));
        return new Report(
                count(message.getProblems()),
                message.getProblemCode(),
                message.getProblem(),
                shared.values(),
                shared.defaults(),
                count(message.getPeers()),
                count(message.getReached()),
                count(message.getEncrypted()),
                message.getPathsList().stream()
                        .map(path -> new Report.PeerPath(
                                path.getPeer(), path.getVerdict(), path.getUp(), path.getCarrier(), path.getText()))
                        .toList(),
                message.getAllPaths(),
                count(message.getBadPaths()),
                message.getRelayed());
    }

    private static int count(int unsigned) {
        return unsigned < 0 ? Integer.MAX_VALUE : unsigned;
    }

    private static Map<String, String> settings(String lines) {
        Map<String, String> values = new LinkedHashMap<>();
        lines.lines()
                .map(line -> SEPARATOR.split(line, 2))
                .filter(parts -> parts.length == 2)
                .limit(MAX_SETTINGS)
                .forEach(parts -> values.put(
                        Report.clipped(parts[0], Report.MAX_WORD), Report.clipped(parts[1], Report.MAX_TEXT)));
        return Collections.unmodifiableMap(values);
    }
}
