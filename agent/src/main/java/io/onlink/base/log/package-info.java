/** Log format, and a queue, so that a slow reader of the log cannot block the agent. */
@NullMarked
package io.onlink.base.log;

import org.jspecify.annotations.NullMarked;
