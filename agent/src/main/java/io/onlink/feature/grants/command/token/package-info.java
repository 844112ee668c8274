/**
 * This package manages join tokens. A join token is an SSH key that can only run {@code onlink invite}, so that a new
 * host can fetch its own invitation. Root's {@code authorized_keys} is the only list of tokens that counts.
 */
@NullMarked
package io.onlink.feature.grants.command.token;

import org.jspecify.annotations.NullMarked;
