/** The UDP and TCP sockets of gossip, and the {@code Messenger} for features. The gossip thread runs this code. */
@NullMarked
package io.onlink.core.gossip.transport;

import org.jspecify.annotations.NullMarked;
