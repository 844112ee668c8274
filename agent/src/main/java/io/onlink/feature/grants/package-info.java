/** An authority signs what each host may claim. This package verifies that, and reports on grants and tokens. */
@NullMarked
package io.onlink.feature.grants;

import org.jspecify.annotations.NullMarked;
