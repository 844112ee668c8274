/** What commands change on the host: files, the systemd service, firewalls and container runtimes. */
@NullMarked
package io.onlink.cli.system;

import org.jspecify.annotations.NullMarked;
