/**
 * All that talks to the Kubernetes API: {@link io.onlink.feature.kubernetes.Preparation} before the agent, and {@link io.onlink.feature.kubernetes.Cluster}
 * beside it. No route needs the API. An agent without the setting {@code kubernetes} loads nothing of this.
 */
@NullMarked
package io.onlink.feature.kubernetes;

import org.jspecify.annotations.NullMarked;
