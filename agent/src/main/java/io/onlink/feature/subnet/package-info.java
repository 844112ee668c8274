/** A host with {@code subnet: auto} chooses its subnet here, and the members answer it. */
@NullMarked
package io.onlink.feature.subnet;

import org.jspecify.annotations.NullMarked;
