/** The carriers besides plain IPIP, one in each file. {@link io.onlink.feature.carrier.Selection} lists them. */
@NullMarked
package io.onlink.feature.carrier;

import org.jspecify.annotations.NullMarked;
