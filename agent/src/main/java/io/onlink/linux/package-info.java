/**
 * The interfaces of the Linux kernel: sockets here, netlink in the packages below. They know no feature.
 *
 * <p>Every length received from the kernel is checked. A message is decoded completely or rejected with an exception.
 */
@NullMarked
package io.onlink.linux;

import org.jspecify.annotations.NullMarked;
