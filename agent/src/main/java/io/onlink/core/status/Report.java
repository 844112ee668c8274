package io.onlink.core.status;

import io.onlink.core.mesh.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What a node says about itself when another one asks. All texts are short and printable, wherever they come from.
 *
 * @param problems the number of its errors, without notes and symptoms, as {@code onlink status} counts them
 * @param problemCode the code of the most important problem; empty if there is none
 * @param problem the text of that problem
 * @param settings by name, its values of the settings that nodes share, and the fingerprints of its keys
 * @param defaults the keys of those settings that are not named there
 * @param peers the number of its peers
 * @param reached the number of peers that answer through the tunnel
 * @param encrypted the number of peers with which it encrypts
 * @param paths its paths to peers, at most {@value #MAX_PATHS}
 * @param allPaths whether {@code paths} is complete; otherwise it has only paths with a known fault
 * @param badPaths the number of its paths with a known fault, listed or not
 * @param relayed for people: the peers that it reaches through relays, such as "c via b"; empty if there are none
 */
public record Report(
        int problems,
        String problemCode,
        String problem,
        Map<String, String> settings,
        Set<String> defaults,
        int peers,
        int reached,
        int encrypted,
        List<PeerPath> paths,
        boolean allPaths,
        int badPaths,
        String relayed) {
    public static final int MAX_PATHS = 64;

    /** The key in {@link #settings} for the node's join tokens. Its value has "ID GROUP" for each, with commas. */
    public static final String TOKENS = "join tokens";

    /** The key in {@link #settings} for the number of the last change of {@code onlink set --all} that the node has. */
    public static final String MESH_SETTINGS = "mesh settings";

    /** The key in {@link #settings} for those of the mesh's settings that the node names itself, with commas. */
    public static final String OWN_SETTINGS = "own settings";

    /** The most characters that a report has for the text of a problem, a path or a setting. The rest is cut off. */
    public static final int MAX_TEXT = 240;

    /** The most characters that a report has for a node name, problem code, verdict or carrier name. */
    public static final int MAX_WORD = NodeName.MAX_LENGTH;

    public Report {
        problemCode = clipped(problemCode, MAX_WORD);
        problem = clipped(problem, MAX_TEXT);
        relayed = clipped(relayed, MAX_TEXT);
        paths = List.copyOf(paths);
    }

    /**
     * The reporting node's path to one peer. If it has an IPv4 and an IPv6 path, this is the worse one.
     *
     * @param verdict the label of a {@link PathVerdict}; a newer agent may send an unknown one
     * @param up whether small packets are answered
     * @param text describes the verdict for users; empty if the path is ok
     */
    public record PeerPath(String peer, String verdict, boolean up, String carrier, String text) {
        public PeerPath {
            peer = clipped(peer, MAX_WORD);
            verdict = clipped(verdict, MAX_WORD);
            carrier = clipped(carrier, MAX_WORD);
            text = clipped(text, MAX_TEXT);
        }

        /** Returns whether the path has a known fault. A path that is not probed is not bad. */
        public boolean isBad() {
            return !verdict.equals(PathVerdict.OK.label()) && !verdict.equals(PathVerdict.NOT_PROBED.label());
        }

        /** Returns a broken path to a member whose subnets get no route. {@code text} tells users why. */
        public static PeerPath unrouted(String peer, String text) {
            return new PeerPath(peer, PathVerdict.ROUTE_MISSING.label(), false, "-", text);
        }

        /** Returns whether this path comes from {@link #unrouted}. */
        public boolean isUnrouted() {
            return equals(unrouted(peer, text));
        }

        private static PeerPath of(PeerStatus peer) {
            Optional<PathStatus> worst = peer.worstPath();
            PathVerdict verdict = worst.map(PathStatus::verdict).orElse(PathVerdict.NOT_PROBED);
            return new PeerPath(
                    peer.peer().name().text(),
                    verdict.label(),
                    peer.isReachable(),
                    peer.carrier(),
                    verdict == PathVerdict.OK ? "" : worst.map(PathStatus::text).orElse("not probed"));
        }
    }

    /**
     * Summarizes a node's status as a report, with these {@link #settings}. If the node has more than {@code maxPaths}
     * paths, the report lists only faulty ones, up to that number.
     */
    public static Report of(NodeStatus status, Map<String, String> settings, Set<String> defaults, int maxPaths) {
        Map<String, PeerPath> paths = new TreeMap<>();
        status.peers().forEach(peer -> paths.put(peer.peer().name().text(), PeerPath.of(peer)));
        status.refused().stream()
                .filter(claim -> !claim.member().equals(status.self().name()))
                .forEach(claim -> paths.merge(
                        claim.member(),
                        PeerPath.unrouted(claim.member(), "its claim is refused: " + claim.text()),
                        (routed, refused) -> routed.verdict.equals(PathVerdict.NOT_PROBED.label()) ? refused : routed));
        List<PeerPath> bad = paths.values().stream().filter(PeerPath::isBad).toList();
        boolean all = paths.size() <= maxPaths;
        List<Problem> errors =
                status.causes().stream().filter(one -> !one.isNote()).toList();
        Optional<Problem> worst = errors.stream().findFirst();
        return new Report(
                errors.size(),
                worst.map(one -> one.code().label()).orElse(""),
                worst.map(Problem::text).orElse(""),
                settings,
                defaults,
                status.peers().size(),
                (int) status.peers().stream().filter(PeerStatus::isReachable).count(),
                (int) status.peers().stream().filter(PeerStatus::isEncrypted).count(),
                all ? List.copyOf(paths.values()) : bad.subList(0, Math.min(maxPaths, bad.size())),
                all,
                bad.size(),
                relayed(status));
    }

    private static String relayed(NodeStatus status) {
        Map<NodeName, List<String>> byRelay = new TreeMap<>();
        status.peers()
                .forEach(peer -> peer.relay()
                        .ifPresent(relay -> byRelay.computeIfAbsent(relay, any -> new ArrayList<>())
                                .add(peer.peer().name().text())));
        return byRelay.entrySet().stream()
                .map(one -> Problem.some(one.getValue()) + " via " + one.getKey())
                .collect(Collectors.joining("; "));
    }

    /** Cuts the text to {@code max} characters, ending in "...", and puts "?" for all but printable ASCII. */
    public static String clipped(String text, int max) {
        String start = text.length() > max ? text.substring(0, max - 3) + "..." : text;
        return start.chars().allMatch(c -> c >= ' ' && c <= '~') ? start : start.replaceAll("[^ -~]", "?");
    }
}
