/** This package runs the eBPF programs of {@code fast-path.c}. docs/internals/fast-path.md has the design. */
@NullMarked
package io.onlink.feature.fastpath;

import org.jspecify.annotations.NullMarked;
