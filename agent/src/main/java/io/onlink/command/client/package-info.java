/** How commands talk to the running agent, and how they check its answers. */
@NullMarked
package io.onlink.command.client;

import org.jspecify.annotations.NullMarked;
