/**
 * Encrypted and authenticated packets between the agents of one mesh, with replay protection.
 *
 * <p>{@link io.onlink.base.crypto.SealedPacket} is the packet format: ChaCha20-Poly1305 (RFC 8439) behind a short keyed hash
 * that rejects foreign packets without allocating memory. {@link io.onlink.base.crypto.Sessions} is the protocol: a
 * handshake of three packets opens a session between two running agents, and from then on each packet is checked
 * against a replay window (RFC 4303 section 3.4.3).
 *
 * <p>Each agent draws a random boot id when it starts. Packet keys are derived (HKDF, RFC 5869) from the mesh key and
 * the boot ids of sender and receiver, so a captured packet is of no use to a third agent or after a restart.
 *
 * <p>Invariant: an agent never uses a sequence number twice, with any key or receiver, because the sequence number is
 * the nonce. {@link io.onlink.base.crypto.SequenceReset} covers virtual machines that are reverted to a snapshot.
 *
 * <p>There is no forward secrecy: a mesh key that leaks decrypts recorded traffic.
 *
 * <p>The protocol opens no sockets, starts no threads and takes the time as an argument. A {@code Sessions} object
 * belongs to the thread that calls it.
 */
@NullMarked
package io.onlink.base.crypto;

import org.jspecify.annotations.NullMarked;
