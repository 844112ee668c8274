/** The UDP and TCP port of gossip, and the messenger that features use on it. Runs on the thread {@code onlink-gossip}. */
@NullMarked
package io.onlink.core.gossip.transport;

import org.jspecify.annotations.NullMarked;
