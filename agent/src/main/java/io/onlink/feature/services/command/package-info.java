/** Commands use these classes to list and drain services. They run as root. */
@NullMarked
package io.onlink.feature.services.command;

import org.jspecify.annotations.NullMarked;
