package io.onlink.core.state;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ClaimPolicy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The generation and seniority of this node's advertisement. With a higher generation, a new run replaces the former one at
 * all peers. With the same seniority, its claim keeps its rank among the claims of other nodes.
 *
 * <p>If the files are lost, the agent continues from what gossip still knows about its former run at the same node IP. If the
 * node IP has changed too, peers accept the new run only when the former host stops answering, or after {@code hold}.
 */
public final class NodeStateFile {
    /** Longest file, in bytes; enough for a number, a name and the maximum of subnets. */
    private static final int MAX_BYTES = 4096;

    /** Holds the IPv6 subnets. Agents of version 0.1.0 would lose their rank if {@code seniority} had them. */
    private static final StateFile IPV6_FILE = StateFile.SENIORITY6;

    /** The whole text of {@code seniority} after the node has given up its subnets. */
    private static final String SURRENDERED = "0";

    private static final Logger LOG = LoggerFactory.getLogger(NodeStateFile.class);

    private final StateDirectory state;
    private final String node;

    /** Opens the files for a command. A claim under another name is ignored: it may be a copy from another host. */
    public NodeStateFile(Path directory, NodeName name) {
        this(StateDirectory.of(directory), name);
    }

    /** Opens the files for a running agent. A claim under another name than {@code name} is ignored. */
    public NodeStateFile(StateDirectory state, NodeName name) {
        this.state = state;
        this.node = name.text();
    }

    /** The generation for this run: one more than the last one, or 1. */
    public long nextGeneration() {
        String text = read(StateFile.GENERATION);
        if (text.isEmpty()) {
            return 1;
        }
        if (isValid(text)) {
            return Math.min(Long.parseLong(text) + 1, ClaimPolicy.MAX_COUNT);
        }
        LOG.warn("ignoring {}: it does not contain a number", StateFile.GENERATION.in(state.path()));
        return 1;
    }

    /** The seniority of this node's claim to exactly these subnets; 0 if there is none. */
    public long seniority(List<Prefix> subnets) {
        String rank = rank();
        return isValid(rank) && !subnets.isEmpty() && subnets.equals(subnets()) ? Long.parseLong(rank) : 0;
    }

    private String rank() {
        return read(StateFile.SENIORITY).split(" ", 2)[0];
    }

    /** The subnets of this node's last claim; empty if there was none, or if it has left the mesh. */
    public List<Prefix> subnets() {
        return subnets(false);
    }

    /** Returns the subnets of the last claim. With {@code anyName}, a claim under another name counts too. */
    public List<Prefix> subnets(boolean anyName) {
        String rank = rank();
        return Stream.of(StateFile.SENIORITY, IPV6_FILE)
                .flatMap(file -> subnets(file, rank, anyName).stream())
                .toList();
    }

    /** The subnets of the last claim in this directory, under any name. */
    public static List<Prefix> subnetsIn(Path directory) {
        return new NodeStateFile(directory, new NodeName("any")).subnets(true);
    }

    /** Returns the subnets in the file; none if it has another rank, and so is left from an earlier claim. */
    private List<Prefix> subnets(StateFile file, String rank, boolean anyName) {
        String[] words = read(file).split(" ", -1);
        if (words.length != 3 || !words[0].equals(rank) || !(anyName || words[2].equals(node))) {
            return List.of();
        }
        try {
            return Arrays.stream(words[1].split(",", -1)).map(Prefix::parse).toList();
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    /** Returns whether the text is a generation or seniority that other nodes accept. */
    private static boolean isValid(String text) {
        return text.matches("[0-9]{1,19}")
                && Long.compareUnsigned(Long.parseUnsignedLong(text), ClaimPolicy.MAX_COUNT) <= 0;
    }

    /** Stores generation and claim for the next run. If there are no subnets yet, the stored claim stays. */
    public void keep(long generation, long seniority, List<Prefix> subnets) {

        state.now(() -> {
            write(StateFile.GENERATION, Long.toString(generation));
            if (!subnets.isEmpty()) {
                write(StateFile.SENIORITY, seniority + " " + text(Family.IPV4.among(subnets)));
                keepIpv6(seniority, Family.IPV6.among(subnets));
            }
        });
    }

    /** This node gives up its subnets, so other nodes may take them over: its next claim starts without seniority. */
    public void surrender() {

        state.now(() -> {
            write(StateFile.SENIORITY, SURRENDERED);
            keepIpv6(0, List.of());
        });
    }

    /** Whether this node has made no claim since {@link #surrender}. */
    public boolean hasSurrendered() {
        return read(StateFile.SENIORITY).equals(SURRENDERED);
    }

    private void keepIpv6(long seniority, List<Prefix> subnets) {
        if (!subnets.isEmpty() || Files.exists(IPV6_FILE.in(state.path()))) {
            write(IPV6_FILE, seniority + " " + text(subnets));
        }
    }

    private String text(List<Prefix> subnets) {
        return subnets.stream().map(Prefix::toString).collect(Collectors.joining(",")) + " " + node;
    }

    private void write(StateFile file, String text) {
        state.attempt(file, directory -> file.write(directory, (text + "\n").getBytes(StandardCharsets.UTF_8)));
    }

    /** The file's text; empty if there is none or it cannot be read. */
    private String read(StateFile file) {
        return file.readOrIgnore(
                        state.path(),
                        MAX_BYTES,
                        bytes -> new String(bytes, StandardCharsets.UTF_8).trim(),
                        "peers may take longer to accept this host")
                .orElse("");
    }
}
