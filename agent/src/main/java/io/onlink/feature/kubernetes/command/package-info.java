/** Commands use these classes to prepare a pod. They run as root. */
@NullMarked
package io.onlink.feature.kubernetes.command;

import org.jspecify.annotations.NullMarked;
