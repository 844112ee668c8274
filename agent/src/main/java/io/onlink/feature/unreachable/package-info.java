/** Unreachable routes, which keep packets for the mesh off the default route. */
@NullMarked
package io.onlink.feature.unreachable;

import org.jspecify.annotations.NullMarked;
