/** The commands that ask the agent or check the host, such as {@code status} and {@code doctor}. */
@NullMarked
package io.onlink.cli.query;

import org.jspecify.annotations.NullMarked;
