/**
 * The key pair of a node: Ed25519 (RFC 8032). Bouncy Castle computes it, because the JDK's needs 15 times as long with the C1 compiler.
 */
@NullMarked
package io.onlink.base.key;

import org.jspecify.annotations.NullMarked;
