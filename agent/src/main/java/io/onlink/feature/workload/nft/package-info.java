/** Masquerading and forward rules for workloads, in nftables. */
@NullMarked
package io.onlink.feature.workload.nft;

import org.jspecify.annotations.NullMarked;
