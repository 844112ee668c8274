/**
 * The commands that people type. {@link io.onlink.cli.CommandTable} describes each of them once, for parser and help.
 * {@link io.onlink.cli.OnlinkCommand} finds the command and runs it.
 *
 * <p>Results go to standard output, everything else to standard error. Exit statuses are in {@link
 * io.onlink.base.error.ExitException}. Runs on the main thread.
 */
@NullMarked
package io.onlink.cli;

import org.jspecify.annotations.NullMarked;
