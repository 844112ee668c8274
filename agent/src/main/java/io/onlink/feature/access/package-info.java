/** Access rules: which hosts may reach which ports of this host. See docs/internals/access.md. */
@NullMarked
package io.onlink.feature.access;

import org.jspecify.annotations.NullMarked;
