/** How this host reaches each peer: the ways that the carriers offer, the choice among them, and the links that they need. Pure. */
@NullMarked
package io.onlink.core.route.plan;

import org.jspecify.annotations.NullMarked;
