/** One run of a command: its options and its streams. */
@NullMarked
package io.onlink.command.call;

import org.jspecify.annotations.NullMarked;
