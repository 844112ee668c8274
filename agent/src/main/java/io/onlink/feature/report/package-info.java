/** What the status says about the core: loop, seeds, members, settings and disk. Decides nothing. */
@NullMarked
package io.onlink.feature.report;

import org.jspecify.annotations.NullMarked;
