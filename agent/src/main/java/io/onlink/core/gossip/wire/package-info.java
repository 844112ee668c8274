/** Converts frames, gossip messages and advertisements to bytes and back, and validates the received bytes. */
@NullMarked
package io.onlink.core.gossip.wire;

import org.jspecify.annotations.NullMarked;
