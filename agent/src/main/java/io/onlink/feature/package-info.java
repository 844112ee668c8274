/** Each folder here is one feature. Its class that ends with {@code Feature} says what it adds to Onlink. */
@NullMarked
package io.onlink.feature;

import org.jspecify.annotations.NullMarked;
