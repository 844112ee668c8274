/**
 * This package is {@code onlink-containers}: the process of root that turns the containers of Docker and Podman into
 * names for dnsmasq and instances for the agent.
 */
@NullMarked
package io.onlink.feature.services.command.containers;

import org.jspecify.annotations.NullMarked;
