/** Reads and writes tables of nftables ({@code linux/netfilter/nf_tables.h}). Each feature defines the rules of its own table. */
@NullMarked
package io.onlink.linux.nft;

import org.jspecify.annotations.NullMarked;
