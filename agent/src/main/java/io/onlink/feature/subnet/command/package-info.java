/** Commands use these classes to choose another subnet. They run as root. */
@NullMarked
package io.onlink.feature.subnet.command;

import org.jspecify.annotations.NullMarked;
