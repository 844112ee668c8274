/** Finds the public address of a host behind NAT, and reports on the hosts behind shared NAT. */
@NullMarked
package io.onlink.feature.nat;

import org.jspecify.annotations.NullMarked;
