/** Spreads the settings of {@code onlink set --all} to all hosts, and puts them in force there. */
@NullMarked
package io.onlink.feature.meshsettings;

import org.jspecify.annotations.NullMarked;
