/** Encryption between nodes with IPsec. {@link io.onlink.feature.encryption.Encryption} connects the key exchange to agent and kernel. */
@NullMarked
package io.onlink.feature.encryption;

import org.jspecify.annotations.NullMarked;
