/** Threads, tasks and callbacks. A fault in one ends the agent, unless it concerns a single packet or request. */
@NullMarked
package io.onlink.base.thread;

import org.jspecify.annotations.NullMarked;
