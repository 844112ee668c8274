/** Commands use these classes to warn of dropped access rules. They run as root. */
@NullMarked
package io.onlink.feature.access.command;

import org.jspecify.annotations.NullMarked;
