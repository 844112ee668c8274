/** This package chooses the gateway of each LAN that hosts offer, and reports on the LANs. */
@NullMarked
package io.onlink.feature.lan;

import org.jspecify.annotations.NullMarked;
