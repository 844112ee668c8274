package io.onlink.base.http;

/** Limits the memory of one listener's responses that clients have not read yet. Of the event loop's thread. */
final class Unread {
    private long bytes;

    /** Counts a response of this length; false if it must not be sent. One response may have any length. */
    boolean add(int length) {
        if (length > Limits.WRITE && bytes > Limits.UNREAD) {
            return false;
        }
        bytes += length;
        return true;
    }

    void remove(int length) {
        bytes -= length;
    }
}
