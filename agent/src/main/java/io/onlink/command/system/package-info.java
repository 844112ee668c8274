/** What commands change on the host: files, the systemd service, firewalls and container runtimes. */
@NullMarked
package io.onlink.command.system;

import org.jspecify.annotations.NullMarked;
