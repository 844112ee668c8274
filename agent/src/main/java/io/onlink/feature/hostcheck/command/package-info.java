/** Commands use these classes to change firewalls and network managers. They run as root. */
@NullMarked
package io.onlink.feature.hostcheck.command;

import org.jspecify.annotations.NullMarked;
