package io.onlink.feature.workload;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.jr.ob.JSON;
import io.onlink.base.config.InputText;
import io.onlink.base.http.Json;
import io.onlink.base.inet.Ip;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the directories that CNI runtimes and plugins use. One that cannot be read counts as empty. */
public final class CniFiles {
    /** Name of our file in the directory of the setting {@code cni}. */
    public static final String CONFLIST = "10-onlink.conflist";

    /** State of the plugin host-local. In /run, so that containers that ended with a power failure keep no address. */
    static final Path IPAM = Path.of("/run/cni/networks");

    /** Has a file for each reserved address. */
    static final Path RESERVED = IPAM.resolve(Network.NAME);

    /** The plugins that the agent configures. */
    private static final Set<Object> OWN_PLUGINS = Set.of("bridge", "portmap");

    private static final int MAX_BYTES = 64 * 1024;

    /** Most starts parse no file, and so do not load Jackson. The parser recurses, so the depth has a limit. */
    private static final class Parser {
        static final JsonFactory FACTORY = JsonFactory.builder()
                .streamReadConstraints(
                        StreamReadConstraints.builder().maxNestingDepth(200).build())
                .build();
    }

    private CniFiles() {}

    /** The text for our file: {@code wanted}, and the plugins that other programs such as Istio have chained into the file. */
    static String merged(Path file, String wanted) {
        String text = read(file);
        if (text.equals(wanted)) {
            return wanted;
        }
        Map<?, ?> found = object(text);
        List<Map<?, ?>> chained = plugins(found).stream()
                .filter(plugin -> !OWN_PLUGINS.contains(String.valueOf(plugin.get("type"))))
                .toList();
        if (chained.isEmpty()) {
            return wanted;
        }
        Map<Object, Object> merged = new LinkedHashMap<>(object(wanted));
        merged.put(
                "plugins",
                Stream.concat(plugins(merged).stream(), chained.stream()).toList());
        return merged.equals(found) ? text : Json.text(merged) + "\n";
    }

    /** The configuration of the plugin bridge in a file's text. */
    private static Optional<Map<?, ?>> bridge(String text) {
        return plugins(object(text)).stream()
                .filter(plugin -> "bridge".equals(plugin.get("type")))
                .findFirst();
    }

    private static List<Map<?, ?>> plugins(Map<?, ?> list) {
        return list.get("plugins") instanceof List<?> plugins
                ? plugins.stream()
                        .filter(Map.class::isInstance)
                        .<Map<?, ?>>map(plugin -> (Map<?, ?>) plugin)
                        .toList()
                : List.of();
    }

    /** The members of a JSON object; none if the text is something else. */
    private static Map<?, ?> object(String text) {
        try (JsonParser parser = Parser.FACTORY.createParser(text)) {
            return JSON.std.anyFrom(parser) instanceof Map<?, ?> members && parser.nextToken() == null
                    ? members
                    : Map.of();
        } catch (IOException e) {
            return Map.of();
        }
    }

    private static String read(Path file) {
        try {
            return new String(InputText.bytes(file, MAX_BYTES), StandardCharsets.UTF_8);
        } catch (IOException | IllegalArgumentException e) {
            return "";
        }
    }

    /** Configurations of other networks. containerd and CRI-O use only the first file by name. */
    public static List<Problem> others(Path directory, Network network) {
        return names(directory).stream()
                .filter(name -> name.matches(".*\\.(conf|conflist|json)") && !name.equals(CONFLIST))
                // Multus comes first on purpose, and passes the work to the next file.
                .filter(name -> !name.contains("multus"))
                .flatMap(name -> problem(directory.resolve(name), name.compareTo(CONFLIST) < 0, network).stream())
                .toList();
    }

    private static Optional<Problem> problem(Path file, boolean first, Network network) {
        Optional<Map<?, ?>> copy =
                bridge(read(file)).filter(plugin -> network.bridge().equals(plugin.get("bridge")));
        if (copy.isPresent()) { // Istio can write a copy of our file with its own plugin.
            boolean current = copy.map(plugin -> plugin.get("ipam"))
                    .equals(bridge(ContainerRuntime.CNI.text(network)).map(plugin -> plugin.get("ipam")));
            return current
                    ? Optional.empty()
                    : Optional.of(Code.WORKLOAD
                            .error(file + " gives pods on " + network.bridge() + " other addresses than this node's")
                            .advise("restart the program that has written it, or delete it"));
        }
        return Optional.of(
                first
                        ? Code.WORKLOAD
                                .error(file + " sorts before " + CONFLIST + ", so new pods use that network")
                                .advise("uninstall it and delete the file")
                        : Code.WORKLOAD
                                .note(file + " is used for new pods whenever " + CONFLIST + " is missing")
                                .advise("delete it if it is a leftover"));
    }

    /** The addresses that host-local has reserved in its directory of one network. */
    static List<Ip> reserved(Path directory) {
        List<Ip> addresses = new ArrayList<>();
        for (String name : names(directory)) {
            try {
                addresses.add(Ip.parse(name));
            } catch (IllegalArgumentException e) {
                // The plugin's lock, or its note of the last address.
            }
        }
        return addresses;
    }

    private static List<String> names(Path directory) {
        File[] files = directory.toFile().listFiles(File::isFile);
        return files == null
                ? List.of()
                : Arrays.stream(files).map(File::getName).sorted().toList();
    }
}
