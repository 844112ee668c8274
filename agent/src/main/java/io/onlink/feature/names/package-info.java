/** The names of the hosts in {@code /etc/hosts}. */
@NullMarked
package io.onlink.feature.names;

import org.jspecify.annotations.NullMarked;
