/** Encryption between nodes: the key exchange, and the IPsec states and policies that follow from it. Pure. */
@NullMarked
package io.onlink.feature.encryption.ipsec;

import org.jspecify.annotations.NullMarked;
