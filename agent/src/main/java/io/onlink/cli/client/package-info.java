/** How commands talk to the running agent, and how they check its answers. */
@NullMarked
package io.onlink.cli.client;

import org.jspecify.annotations.NullMarked;
