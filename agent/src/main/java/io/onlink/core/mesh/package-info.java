/** The values that describe what a node advertises, and what a peer is. */
@NullMarked
package io.onlink.core.mesh;

import org.jspecify.annotations.NullMarked;
