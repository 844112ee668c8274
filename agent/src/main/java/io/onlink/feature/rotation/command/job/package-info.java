/** Commands start the jobs that change the mesh key or the members, and follow them. */
@NullMarked
package io.onlink.feature.rotation.command.job;

import org.jspecify.annotations.NullMarked;
