/** Commands use these classes to connect Docker and Podman to the mesh. They run as root. */
@NullMarked
package io.onlink.feature.workload.command;

import org.jspecify.annotations.NullMarked;
