/** The kernel's IPsec states and policies, over NETLINK_XFRM. */
@NullMarked
package io.onlink.feature.encryption.xfrm;

import org.jspecify.annotations.NullMarked;
