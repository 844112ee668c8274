/** These classes note the host's settings before Onlink changes them, for {@code onlink cleanup}. */
@NullMarked
package io.onlink.extension.original;

import org.jspecify.annotations.NullMarked;
