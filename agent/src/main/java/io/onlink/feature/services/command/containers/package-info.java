/**
 * Implements {@code onlink-containers}, a process that runs as root. It turns the containers of Docker and Podman into
 * names for dnsmasq and service instances for the agent.
 */
@NullMarked
package io.onlink.feature.services.command.containers;

import org.jspecify.annotations.NullMarked;
