/**
 * The {@code onlink} command. {@link io.onlink.Main} hands each command to {@code cli} or {@code daemon}.
 *
 * <p>An event passes through the packages in this order: {@code gossip.swim}, {@code gossip}, {@code agent}, {@code
 * mesh}, {@code route}, {@code guard}, {@code linux}. A package uses only packages below it; {@code docs/internals/architecture.md}
 * has the picture and {@code ArchitectureTest} enforces it.
 */
@NullMarked
package io.onlink;

import org.jspecify.annotations.NullMarked;
