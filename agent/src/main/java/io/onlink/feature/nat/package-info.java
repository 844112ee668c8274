/** Finds the public address of a host behind NAT, and decides where gossip packets for such hosts go. */
@NullMarked
package io.onlink.feature.nat;

import org.jspecify.annotations.NullMarked;
