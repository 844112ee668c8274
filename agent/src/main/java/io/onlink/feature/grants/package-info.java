/** Verifies grants, in which an authority signs what each host may claim, and reports on grants and join tokens. */
@NullMarked
package io.onlink.feature.grants;

import org.jspecify.annotations.NullMarked;
