/**
 * The {@code onlink} command. {@link io.onlink.Main} hands each command to {@code cli} or {@code daemon}.
 *
 * <p>A package uses only packages below it; {@code docs/internals/architecture.md}
 * has the picture and {@code ArchitectureTest} enforces it.
 */
@NullMarked
package io.onlink;

import org.jspecify.annotations.NullMarked;
