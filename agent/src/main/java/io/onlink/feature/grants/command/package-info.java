/** The commands' side of the authority: its directory, its list of grants, and the rules for what it grants. */
@NullMarked
package io.onlink.feature.grants.command;

import org.jspecify.annotations.NullMarked;
