/** This package restores the network of the workloads at boot, before the agent runs. */
@NullMarked
package io.onlink.feature.boot;

import org.jspecify.annotations.NullMarked;
