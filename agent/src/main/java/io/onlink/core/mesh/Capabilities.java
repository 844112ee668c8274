package io.onlink.core.mesh;

import java.util.Set;

/**
 * The part of an {@link Advertisement} that says what the node offers.
 *
 * @param features what the node supports besides plain IPIP
 * @param attachment the node's LANs, MTU, HTTP port, private network and service instances
 */
public record Capabilities(Set<Feature> features, Attachment attachment) {
    public Capabilities {
        features = Set.copyOf(features);
    }
}
