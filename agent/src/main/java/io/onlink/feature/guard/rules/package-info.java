/** Which tunnel packets may enter, and how the installed guard has to change for that. Pure. */
@NullMarked
package io.onlink.feature.guard.rules;

import org.jspecify.annotations.NullMarked;
