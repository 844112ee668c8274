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
 * Keeps this node's generation, which counts its runs, and the seniority of its claim across restarts. With a higher
 * generation, a new run replaces the former one at all peers. With the same seniority, its claim keeps its rank.
 *
 * <p>If the files are lost, the agent continues from what gossip still knows about its former run at the same node IP.
 * If the node IP has changed too, peers accept the new run only when the former host stops answering, or after {@code
 * hold}.
 */
public final class NodeStateFile {
    /** The size limit when a file is read, in bytes; enough for a seniority, a node name and all its subnets. */
    private static final int MAX_BYTES = 4096;

    /** The claim's IPv6 subnets have their own file, beside the file {@code seniority}. */
    private static final StateFile IPV6_FILE = StateFile.SENIORITY6;

    /** The whole text of the file {@code seniority} after this node has given up its subnets, as in a leave. */
    private static final String SURRENDERED = "0";

    private static final Logger LOG = LoggerFactory.getLogger(NodeStateFile.class);

    private final StateDirectory state;
    private final String node;

    /** Opens the stored claim for a command. A claim under another name is ignored: it may be a clone's copy. */
    public NodeStateFile(Path directory, NodeName name) {
        this(StateDirectory.of(directory), name);
    }

    /** Opens the stored claim for a running agent. A claim under another node name than {@code name} is ignored. */
    public NodeStateFile(StateDirectory state, NodeName name) {
        this.state = state;
        this.node = name.text();
    }

    /** Returns the number by which peers tell this run from earlier ones: the stored number plus one, or 1. */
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

    /** Returns the stored seniority of this node's claim, if that claim has exactly these subnets; otherwise 0. */
    public long seniority(List<Prefix> subnets) {
        String rank = rank();
        return isValid(rank) && !subnets.isEmpty() && subnets.equals(subnets()) ? Long.parseLong(rank) : 0;
    }

    private String rank() {
        return read(StateFile.SENIORITY).split(" ", 2)[0];
    }

    /** Returns the subnets of this node's last claim; empty if it has made none, or has given them up. */
    public List<Prefix> subnets() {
        return subnets(false);
    }

    /** Returns the subnets of the stored claim. With {@code anyName}, it may be stored under another node name. */
    public List<Prefix> subnets(boolean anyName) {
        String rank = rank();
        return Stream.of(StateFile.SENIORITY, IPV6_FILE)
                .flatMap(file -> subnets(file, rank, anyName).stream())
                .toList();
    }

    /** Returns the subnets of the claim that is stored in this state directory, whichever node name it has. */
    public static List<Prefix> subnetsIn(Path directory) {
        return new NodeStateFile(directory, new NodeName("any")).subnets(true);
    }

    /**
     * Returns the subnets of the claim in this file. Returns none if the claim is outdated, because its seniority is
     * not {@code rank}. Unless {@code anyName} is true, a claim under another node name also yields none.
     */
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

    /** Returns whether the text is a decimal number in the range that peers accept as generation or seniority. */
    private static boolean isValid(String text) {
        return text.matches("[0-9]{1,19}")
                && Long.compareUnsigned(Long.parseUnsignedLong(text), ClaimPolicy.MAX_COUNT) <= 0;
    }

    /** Stores this run's number and claim for the next run. If {@code subnets} is empty, the stored claim stays. */
    public void keep(long generation, long seniority, List<Prefix> subnets) {

        state.now(() -> {
            write(StateFile.GENERATION, Long.toString(generation));
            if (!subnets.isEmpty()) {
                write(StateFile.SENIORITY, seniority + " " + text(Family.IPV4.among(subnets)));
                keepIpv6(seniority, Family.IPV6.among(subnets));
            }
        });
    }

    /** Stores these subnets only as a preference, so that the next claim loses against any host that has taken them. */
    public void loseSeniority(List<Prefix> subnets) {
        state.now(() -> {
            write(StateFile.SENIORITY, 0 + " " + text(Family.IPV4.among(subnets)));
            keepIpv6(0, Family.IPV6.among(subnets));
        });
    }

    /** Erases the stored claim, so that other nodes may take its subnets. The next claim has no seniority. */
    public void surrender() {

        state.now(() -> {
            write(StateFile.SENIORITY, SURRENDERED);
            keepIpv6(0, List.of());
        });
    }

    /** Returns whether this node has given up its subnets, by a leave or a renumbering, and claimed none since. */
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

    /** Returns the state file's trimmed text; empty if the file is missing or cannot be read. */
    private String read(StateFile file) {
        return file.readOrIgnore(
                        state.path(),
                        MAX_BYTES,
                        bytes -> new String(bytes, StandardCharsets.UTF_8).trim(),
                        "peers may take longer to accept this host")
                .orElse("");
    }
}
