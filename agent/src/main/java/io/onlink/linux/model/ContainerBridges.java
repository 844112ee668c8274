package io.onlink.linux.model;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The other bridges of this host that lead only to its containers, such as the network of a Compose project. A container in two
 * networks sends through the one with its default route, so the filters have to trust these bridges too.
 *
 * <p>Podman creates a bridge just before a container's first packet. So its first ten names are trusted in advance, and so is docker0.
 * Docker's other names are not: nftables compares only the start of a name, so it cannot tell {@code br-e1d2c3b4a596} from {@code br-ex}.
 *
 * @param names the bridges that the agent has seen
 * @param except links that have an expected name, but lead to other machines
 */
public record ContainerBridges(List<String> names, List<String> except) {
    public static final ContainerBridges NONE = new ContainerBridges(List.of(), List.of());

    private static final List<String> EXPECTED = Stream.concat(
                    Stream.of("docker0"), IntStream.range(0, 10).mapToObj(number -> "podman" + number))
            .toList();

    /** Whether Docker or Podman has chosen this name. */
    public static boolean hasRuntimeName(String link) {
        return link.matches("docker0|br-[0-9a-f]{12}|podman[0-9]+");
    }

    /** Returns whether a container runtime, libvirt, LXC, LXD or Incus uses this name for a network within the host. */
    public static boolean isPrivate(String link) {
        return hasRuntimeName(link) || link.matches("(cni-podman|virbr|lxcbr|lxdbr|incusbr)[0-9]+");
    }

    /** Whether a bridge with this name is trusted in advance. */
    public static boolean isExpected(String link) {
        return EXPECTED.contains(link);
    }

    /** The bridges that the agent has seen, and the expected bridges that may appear later. */
    public List<String> trusted() {
        return Stream.concat(EXPECTED.stream().filter(name -> !except.contains(name)), names.stream())
                .distinct()
                .toList();
    }
}
