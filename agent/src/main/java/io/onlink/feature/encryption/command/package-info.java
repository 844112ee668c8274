/** Commands use these classes to replace the IPsec keys. They run as root. */
@NullMarked
package io.onlink.feature.encryption.command;

import org.jspecify.annotations.NullMarked;
