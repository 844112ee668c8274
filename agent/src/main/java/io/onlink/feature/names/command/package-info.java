/** Commands use these classes to write the files of dnsmasq and {@code /etc/hosts}. They run as root. */
@NullMarked
package io.onlink.feature.names.command;

import org.jspecify.annotations.NullMarked;
