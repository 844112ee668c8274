/**
 * The files that survive a restart. {@link io.onlink.core.state.StateFile} lists them, and {@link io.onlink.core.state.StateDirectory} writes them.
 *
 * <p>No file is required, and a file is always replaced completely.
 */
@NullMarked
package io.onlink.core.state;

import org.jspecify.annotations.NullMarked;
