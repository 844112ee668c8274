package io.onlink.linux.model;

import java.util.List;
import java.util.stream.Stream;

/**
 * The other bridges of this host that lead only to its containers, such as the network of a Compose project. A container in two
 * networks sends through the one with its default route, so the filters have to trust these bridges too.
 *
 * <p>Podman creates its default bridge just before a container's first packet. So the default bridges are trusted in advance. No other
 * name is: nftables compares only the start of a name, so it cannot tell Docker's {@code br-e1d2c3b4a596} from {@code br-ex}.
 *
 * @param names the bridges that the agent has seen
 * @param except links that have the name of a default bridge, but lead to other machines
 */
public record ContainerBridges(List<String> names, List<String> except) {
    public static final ContainerBridges NONE = new ContainerBridges(List.of(), List.of());

    private static final List<String> DEFAULTS = List.of("docker0", "podman0");

    /** Whether Docker or Podman has chosen this name. */
    public static boolean hasRuntimeName(String link) {
        return link.matches("docker0|br-[0-9a-f]{12}|podman[0-9]+");
    }

    /** Whether this is the name of the default bridge of Docker or Podman. */
    public static boolean isDefault(String link) {
        return DEFAULTS.contains(link);
    }

    /** The bridges that the agent has seen, and the default bridges that may appear later. */
    public List<String> trusted() {
        return Stream.concat(DEFAULTS.stream().filter(name -> !except.contains(name)), names.stream())
                .distinct()
                .toList();
    }
}
