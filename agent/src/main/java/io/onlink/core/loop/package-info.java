/**
 * The agent's loop: takes events, runs one reconcile pass and publishes the result.
 *
 * <p>An event never carries work. It only triggers a pass, which compares the desired state with the kernel's. One thread,
 * {@code main}, owns all state. Other threads reach it through the event queue and read an immutable status.
 */
@NullMarked
package io.onlink.core.loop;

import org.jspecify.annotations.NullMarked;
