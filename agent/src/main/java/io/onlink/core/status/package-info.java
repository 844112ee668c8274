/** What a node says about itself: its peers, its problems and other facts. Values only; all are immutable. */
@NullMarked
package io.onlink.core.status;

import org.jspecify.annotations.NullMarked;
