/** Reads the rules of other programs in nftables, and finds those that drop packets of the mesh. Changes nothing. */
@NullMarked
package io.onlink.feature.hostcheck.firewall;

import org.jspecify.annotations.NullMarked;
