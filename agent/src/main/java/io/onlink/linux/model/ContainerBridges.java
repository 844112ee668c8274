package io.onlink.linux.model;

import java.util.List;

/**
 * The other bridges of this host that lead only to its containers, such as the network of a Compose project. A container in two
 * networks sends through the one with its default route, so the filters have to trust these bridges too.
 *
 * <p>The usual names count in advance, because a runtime can create a network while the agent is stopped. A bridge with a network card
 * leads to other machines, and never counts.
 *
 * @param names a final {@code +} stands for any ending
 * @param except links that have such a name, but lead to other machines
 */
public record ContainerBridges(List<String> names, List<String> except) {
    public static final ContainerBridges NONE = new ContainerBridges(List.of(), List.of());
    public static final ContainerBridges USUAL = new ContainerBridges(List.of("br-+", "docker0", "podman+"), List.of());

    /** Only those of the bridges that exist now. */
    public ContainerBridges among(List<Link> links) {
        return new ContainerBridges(
                links.stream()
                        .map(Link::name)
                        .filter(link -> (names.contains(link) || hasUsualName(link)) && !except.contains(link))
                        .toList(),
                List.of());
    }

    public static boolean hasUsualName(String link) {
        return USUAL.names.stream()
                .anyMatch(name -> name.endsWith("+") ? link.startsWith(name.replace("+", "")) : link.equals(name));
    }
}
