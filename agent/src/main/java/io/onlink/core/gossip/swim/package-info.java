/**
 * The membership protocol as a pure state machine: SWIM with Lifeguard's extensions and anti-entropy.
 *
 * <p>{@link io.onlink.core.gossip.swim.Swim} is the entry point. Messages and the time go in, messages to send come out. It has
 * no threads, clock or sockets, so a test can run a thousand members in virtual time, and the same random seed gives the
 * same run. All classes belong to one thread, except {@link io.onlink.core.gossip.swim.Counts} and
 * {@link io.onlink.core.gossip.swim.Lag}.
 *
 * <p>Sources, cited by section below this package:
 * <ul>
 *   <li>SWIM: Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership
 *       Protocol", DSN 2002
 *   <li>Lifeguard: Dadgar, Phillips, Currey, "Lifeguard: Local Health Awareness for More Accurate Failure Detection",
 *       arXiv:1707.00788
 * </ul>
 *
 * <p>Invariants:
 * <ul>
 *   <li>Only the member itself raises its incarnation.
 *   <li>A member is declared dead only after the minimum suspicion timeout, in which it can refute. The exception is a
 *       run that the caller knows to have ended.
 *   <li>A run of an agent that has left, proved by its token, does not come back while its tombstone exists: one hour,
 *       for the last 1024 tombstones.
 *   <li>Everything stored about other members is bounded.
 * </ul>
 */
@NullMarked
package io.onlink.core.gossip.swim;

import org.jspecify.annotations.NullMarked;
