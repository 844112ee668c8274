/** What runs beside the loop: packet guard, encryption, probes, workloads, host checks, keys and seeds. */
@NullMarked
package io.onlink.subsystem;

import org.jspecify.annotations.NullMarked;
