/**
 * The packet guard as tc filters, for kernels without nftables ({@code linux/pkt_cls.h}, {@code linux/pkt_sched.h}).
 */
@NullMarked
package io.onlink.feature.guard.tc;

import org.jspecify.annotations.NullMarked;
