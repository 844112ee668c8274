package io.onlink.core.mesh;

import java.util.Set;

/**
 * The part of an {@link Advertisement} that says what the node offers.
 *
 * @param features what it supports besides plain IPIP
 * @param attachment its LANs, MTU, HTTP port and private network
 */
public record Capabilities(Set<Feature> features, Attachment attachment) {
    public Capabilities {
        features = Set.copyOf(features);
    }
}
