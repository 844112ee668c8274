/** The pages of the agent, on the control socket and the HTTP port. They run on the thread of the HTTP server. */
@NullMarked
package io.onlink.control;

import org.jspecify.annotations.NullMarked;
