/**
 * {@code onlink cleanup}, and the notes that it needs.
 *
 * <p>Routes, nexthop objects and addresses carry our mark (protocol {@value io.onlink.linux.model.Route#PROTOCOL}). For
 * everything else, {@code RecordingKernel} writes notes to disk when it changes something. Notes
 * from before a reboot or from another network namespace are ignored.
 */
@NullMarked
package io.onlink.host.restore;

import org.jspecify.annotations.NullMarked;
