/**
 * Grants: an operator's authority signs with Ed25519 (RFC 8032) what a node may claim.
 *
 * <p>A grant names a node, its node IPs and the prefixes in which its subnets must lie. Its signature is verified before
 * its contents are parsed. Grants do not expire, as no decision here depends on the clock; to revoke one, replace the
 * authority's key. Reads no files; used by the agent's thread only.
 */
@NullMarked
package io.onlink.core.mesh.grant;

import org.jspecify.annotations.NullMarked;
