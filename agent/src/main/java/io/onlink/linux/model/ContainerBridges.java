package io.onlink.linux.model;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The other bridges of this host that lead only to its containers, such as the network of a Compose project. A container in two
 * networks sends through the one with its default route, so the filters have to trust these bridges too.
 *
 * <p>A runtime can create a network while the agent is stopped. So the names that runtimes choose get a limited trust in advance.
 *
 * @param names the bridges that the agent has seen
 * @param except links whose names match {@link #expected}, but which lead to other machines
 */
public record ContainerBridges(List<String> names, List<String> except) {
    public static final ContainerBridges NONE = new ContainerBridges(List.of(), List.of());

    private static final String DOCKER = "docker0|br-[0-9a-f]{12}";

    /** Whether Docker or Podman has chosen this name. */
    public static boolean hasRuntimeName(String link) {
        return link.matches(DOCKER + "|podman[0-9]+");
    }

    /** Whether {@link #expected} can match this name. nftables compares only the start of a name. */
    public static boolean resemblesRuntimeName(String link) {
        return link.matches("docker0|br-[0-9a-f].*|podman.*");
    }

    /** The names that new networks will get. A final {@code +} stands for any ending. */
    public List<String> expected() {
        boolean docker = names.stream().anyMatch(name -> name.matches(DOCKER));
        return Stream.concat(
                        Stream.of("docker0", "podman+"),
                        IntStream.range(0, docker ? 16 : 0).mapToObj(digit -> "br-" + Integer.toHexString(digit) + "+"))
                .toList();
    }
}
