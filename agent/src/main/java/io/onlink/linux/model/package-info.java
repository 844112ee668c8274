/** Links, routes and their changes as values, and {@link io.onlink.linux.model.Kernel}, the interface that reads and applies them. Pure. */
@NullMarked
package io.onlink.linux.model;

import org.jspecify.annotations.NullMarked;
