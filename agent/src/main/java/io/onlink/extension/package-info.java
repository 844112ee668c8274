/** Everything beyond routes through the tunnel. Each feature is one package with a {@link io.onlink.feature.Subsystem}. */
@NullMarked
package io.onlink.extension;

import org.jspecify.annotations.NullMarked;
