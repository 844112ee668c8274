/** This package loads eBPF programs with bpf(2), and attaches them to links as filters of tc. */
@NullMarked
package io.onlink.linux.bpf;

import org.jspecify.annotations.NullMarked;
