package io.onlink.feature.unreachable;

import io.onlink.extension.Extension;

/** Unreachable routes keep packets for the mesh off the default route. They must exist before any other part, so
 * {@code daemon} creates {@link UnreachablePrefixes} itself. */
public final class UnreachableFeature implements Extension {}
