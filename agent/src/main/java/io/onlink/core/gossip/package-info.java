/**
 * Membership of the mesh: which agents are alive, what each advertises, and which have left.
 *
 * <p>Four parts work together. {@link io.onlink.core.gossip.swim.Swim} is the protocol, without input or output. {@code
 * Transport} sends and receives its messages, sealed, on one UDP and one TCP port. {@link
 * io.onlink.core.gossip.GossipDriver} runs the protocol, and publishes the members through Atomix's membership service.
 * {@link io.onlink.core.gossip.Delivery} finds the way of each message to its receiver.
 *
 * <p>Atomix types and protobuf messages do not leave this package. Listeners get a complete {@link
 * io.onlink.core.mesh.MembershipSnapshot} after each change, so a missed call does no harm.
 *
 * <p>Everything runs on the gossip thread, {@code onlink-gossip}, including calls to listeners. It must never block.
 */
@NullMarked
package io.onlink.core.gossip;

import org.jspecify.annotations.NullMarked;
