/**
 * The contents and the bytes of a grant, in which the authority signs with Ed25519 (RFC 8032) what a node may claim.
 *
 * <p>A grant names a node, its node IPs and the prefixes in which its subnets must lie. Its signature is verified
 * before its contents are trusted. Grants do not expire, because no decision here depends on the clock; to revoke a
 * grant, replace the authority's key. This package reads no files.
 */
@NullMarked
package io.onlink.core.mesh.grant;

import org.jspecify.annotations.NullMarked;
