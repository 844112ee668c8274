/**
 * The loop takes events, runs a pass and publishes the result. {@link io.onlink.core.loop.Agent} is the place to begin.
 *
 * <p>An event never carries work. It only triggers a pass, which compares the desired state with the kernel's. The
 * loop's thread, {@code main}, owns all state. Other threads reach it through the event queue and read an immutable
 * status.
 */
@NullMarked
package io.onlink.core.loop;

import org.jspecify.annotations.NullMarked;
