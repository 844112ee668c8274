/** The commands that write settings: {@code init}, {@code join} and {@code set}. */
@NullMarked
package io.onlink.cli.setup;

import org.jspecify.annotations.NullMarked;
