/** The commands for keys, invitations, monitoring and the removal of Onlink. */
@NullMarked
package io.onlink.cli.admin;

import org.jspecify.annotations.NullMarked;
