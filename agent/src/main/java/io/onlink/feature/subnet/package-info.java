/** Chooses the subnet of a host with {@code subnet: auto}, and answers other hosts that are choosing theirs. */
@NullMarked
package io.onlink.feature.subnet;

import org.jspecify.annotations.NullMarked;
