/** How agents repeat their messages to each other, which can be lost. Pure: the time is an argument. */
@NullMarked
package io.onlink.base.message;

import org.jspecify.annotations.NullMarked;
