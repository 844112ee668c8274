/** How a command ends with a message and an exit status. */
@NullMarked
package io.onlink.base.error;

import org.jspecify.annotations.NullMarked;
