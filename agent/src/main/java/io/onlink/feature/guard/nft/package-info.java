/** The packet guard in nftables. */
@NullMarked
package io.onlink.feature.guard.nft;

import org.jspecify.annotations.NullMarked;
