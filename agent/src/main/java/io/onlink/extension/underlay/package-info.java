/** Commands and the agent find this host's node IP and network card with these classes. */
@NullMarked
package io.onlink.extension.underlay;

import org.jspecify.annotations.NullMarked;
