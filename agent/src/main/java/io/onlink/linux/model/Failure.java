package io.onlink.linux.model;

/**
 * A change that the kernel refused.
 *
 * @param change the change
 * @param errno its name, such as EEXIST ({@code include/uapi/asm-generic/errno-base.h})
 * @param reason the kernel's message (extended ack) or the meaning of the errno, and what to do if that is known
 */
public record Failure(Change change, String errno, String reason) {
    /** Whether a foreign route to the same destination is the reason. */
    public boolean foreign() {
        return change instanceof Change.AddRoute add && !add.route().standby() && errno.equals("EEXIST");
    }

    @Override
    public String toString() {
        return change + ": " + errno + ", " + reason;
    }
}
