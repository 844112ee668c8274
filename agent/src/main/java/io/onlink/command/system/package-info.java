/** Commands change the host through these classes: its files, its settings and the systemd service. */
@NullMarked
package io.onlink.command.system;

import org.jspecify.annotations.NullMarked;
