/** The addresses that an agent finds itself: its subnet and its public address. */
@NullMarked
package io.onlink.feature.subnet;

import org.jspecify.annotations.NullMarked;
