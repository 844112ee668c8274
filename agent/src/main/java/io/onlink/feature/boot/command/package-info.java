/** Commands use these classes to prepare the network at boot. They run as root. */
@NullMarked
package io.onlink.feature.boot.command;

import org.jspecify.annotations.NullMarked;
