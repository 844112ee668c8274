/**
 * What is checked and set up on the host before the agent joins the mesh, and the files named by settings.
 *
 * <p>Runs on the main thread. Every failure ends the start with an exit status and a message that names cause and fix.
 */
@NullMarked
package io.onlink.host.preflight;

import org.jspecify.annotations.NullMarked;
