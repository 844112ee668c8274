/** The carriers besides plain IPIP, one in each file, and which of them the settings select. Pure. */
@NullMarked
package io.onlink.route.carrier;

import org.jspecify.annotations.NullMarked;
