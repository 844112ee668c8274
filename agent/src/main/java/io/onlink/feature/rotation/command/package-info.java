/** Commands use these classes to change the mesh key, and remove hosts. They run as root. */
@NullMarked
package io.onlink.feature.rotation.command;

import org.jspecify.annotations.NullMarked;
