/** Hosts behind NAT find their public address, and gossip finds its way to them. */
@NullMarked
package io.onlink.feature.nat;

import org.jspecify.annotations.NullMarked;
