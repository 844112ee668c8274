/**
 * Changes the mesh key and removes hosts. The host on which the command runs sends signed orders, and each other one answers with a
 * signed receipt. docs/internals/trust.md has the rules.
 *
 * <p>All of it runs on one thread, and reaches network, clock and disk through {@link io.onlink.feature.rotation.protocol.RotationIo} and {@link
 * io.onlink.feature.rotation.protocol.KeyStore}.
 */
@NullMarked
package io.onlink.feature.rotation.protocol;

import org.jspecify.annotations.NullMarked;
