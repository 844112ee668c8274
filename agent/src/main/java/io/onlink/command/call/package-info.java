/** Defines commands and their options, parses a command line, and gives a command its input and output. */
@NullMarked
package io.onlink.command.call;

import org.jspecify.annotations.NullMarked;
