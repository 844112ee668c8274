/** A feature builds on these types. {@link io.onlink.extension.Subsystem} is the place to begin. */
@NullMarked
package io.onlink.extension;

import org.jspecify.annotations.NullMarked;
