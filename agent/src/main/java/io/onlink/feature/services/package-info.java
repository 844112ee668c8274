/** Names that lead to the running instances of a service, on whichever hosts they are. */
@NullMarked
package io.onlink.feature.services;

import org.jspecify.annotations.NullMarked;
