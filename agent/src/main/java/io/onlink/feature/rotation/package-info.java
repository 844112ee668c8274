/** The mesh keys of a running agent: it reads the key file again, takes part in rotations, and removes hosts. */
@NullMarked
package io.onlink.feature.rotation;

import org.jspecify.annotations.NullMarked;
