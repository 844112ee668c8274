/** Records the host's settings before Onlink changes them, so that {@code onlink cleanup} can restore them. */
@NullMarked
package io.onlink.extension.original;

import org.jspecify.annotations.NullMarked;
