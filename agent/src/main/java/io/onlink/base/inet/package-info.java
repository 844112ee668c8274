/**
 * IPv4 and IPv6 addresses and prefixes. Values are immutable and always valid.
 */
@NullMarked
package io.onlink.base.inet;

import org.jspecify.annotations.NullMarked;
