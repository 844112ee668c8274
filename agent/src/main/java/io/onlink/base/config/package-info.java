/**
 * The settings of an agent, checked before anything starts.
 *
 * <p>{@link io.onlink.base.config.Setting} lists them. {@link io.onlink.base.config.ConfigReader} reads them from flags,
 * environment, a YAML file and the defaults, in this order of precedence. It returns a {@link io.onlink.base.config.Config}
 * or throws with all problems at once. A {@code Config} is consistent in itself; whether it fits the host's addresses and
 * kernel is checked in {@code host.preflight}.
 *
 * <p>Runs on the main thread before others start. Reads only the YAML file and the kernel's host name.
 */
@NullMarked
package io.onlink.base.config;

import org.jspecify.annotations.NullMarked;
