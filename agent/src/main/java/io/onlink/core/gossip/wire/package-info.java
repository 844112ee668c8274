/** The bytes of frames, gossip messages, advertisements and reports. */
@NullMarked
package io.onlink.core.gossip.wire;

import org.jspecify.annotations.NullMarked;
