/** The authority of a mesh as commands use it: its directory, and the rules for what it grants. */
@NullMarked
package io.onlink.feature.grants.command;

import org.jspecify.annotations.NullMarked;
