/** What a node advertises, and what a peer is. Values only. */
@NullMarked
package io.onlink.core.mesh;

import org.jspecify.annotations.NullMarked;
