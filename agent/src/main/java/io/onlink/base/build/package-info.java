/** Knows the version and the commit of this build. */
@NullMarked
package io.onlink.base.build;

import org.jspecify.annotations.NullMarked;
