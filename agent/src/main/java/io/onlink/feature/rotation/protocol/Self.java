package io.onlink.feature.rotation.protocol;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.feature.grants.Authority;
import java.util.Optional;

/**
 * This host.
 *
 * @param acceptsKeys the setting accept-keys
 */
public record Self(HostEntry host, NodeKeyPair keys, boolean acceptsKeys, Optional<Authority> authority) {
    public NodeName name() {
        return host.name();
    }

    /** True without an authority. */
    boolean isApproved(String statement, String approval) {
        return authority.map(signer -> signer.approves(statement, approval)).orElse(true);
    }
}
