/** Reads the rules of other programs in nftables, and finds those that drop packets of the mesh. Changes nothing. */
@NullMarked
package io.onlink.linux.firewall;

import org.jspecify.annotations.NullMarked;
