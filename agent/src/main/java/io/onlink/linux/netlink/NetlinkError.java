package io.onlink.linux.netlink;

import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;

/**
 * The kernel's error for one request.
 *
 * @param errno positive error number
 * @param text the kernel's explanation (NLMSGERR_ATTR_MSG, Linux 4.12), or empty
 */
public record NetlinkError(int errno, String text) {
    /** Longest explanation accepted, in bytes. The kernel's own are shorter than 80. */
    static final int MAX_TEXT_BYTES = 1024;

    /** Reports this error for a change of routes or links. */
    public Failure toFailure(Change change) {
        return new Failure(change, Errno.name(errno), reason());
    }

    /** An exception that reads "cannot {@code what}: ERRNO, explanation". */
    public KernelException toException(String what) {
        return new KernelException("cannot " + what + ": " + Errno.name(errno) + ", " + reason(), Errno.name(errno));
    }

    private String reason() {
        String meaning = Errno.meaning(errno);
        int adviceStart = meaning.indexOf(';');
        if (text.isEmpty()) {
            return meaning;
        }
        return adviceStart < 0 ? text : text + meaning.substring(adviceStart);
    }
}
