/**
 * Files in the state directory, which survive a restart of the agent:
 *
 * <ul>
 *   <li>{@code generation} and {@code seniority}, text: {@link io.onlink.state.NodeStateFile}
 *   <li>{@code view}, binary, the peers of the last run: {@link io.onlink.state.PeerCacheFile}
 *   <li>{@code places}, binary, addresses for rejoining: {@link io.onlink.state.RejoinFile}
 *   <li>{@code subnets} of peers and {@code fingerprints} of mesh keys: {@link io.onlink.state.ListFile}
 *   <li>{@code before}, text, host settings that the agent has changed: {@link io.onlink.state.NotesFile}
 * </ul>
 *
 * <p>No file is required. One that is missing or damaged is logged, and costs only what it contained. A file is always
 * replaced completely. Nothing depends on the wall clock.
 *
 * <p>The thread that starts the agent reads the files. Other threads write them, because a disk may hang.
 */
@NullMarked
package io.onlink.state;

import org.jspecify.annotations.NullMarked;
