/** The half of {@code onlink set --all} that runs in the command. */
@NullMarked
package io.onlink.feature.meshsettings.command;

import org.jspecify.annotations.NullMarked;
