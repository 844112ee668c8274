/** One run of a command: its options, its streams, and its connection to the agent. */
@NullMarked
package io.onlink.cli.call;

import org.jspecify.annotations.NullMarked;
