package io.onlink.base.crypto;

import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * A new sequence number and new cookie secrets for an agent whose virtual machine was reverted to a snapshot with
 * memory.
 *
 * <p>The agent's own random generator was reverted too and would repeat its output. The values therefore come directly
 * from the kernel, which reseeds after a snapshot if the hypervisor reports it (vmgenid driver, Linux 5.18).
 *
 * @param sequence higher than all sequence numbers that the agent has used
 */
record SequenceReset(long sequence, Cookies cookies) {
    /**
     * Limit of valid sequence numbers. Ten thousand resets do not reach it, so a peer that reports a higher one is
     * wrong.
     */
    static final long LIMIT = 1L << 62;

    /**
     * More than an agent ever sends, because other peers may have received higher numbers than the one that reported.
     */
    private static final long STEP = 1L << 40;

    /** Takes the highest sequence number that a peer has received from this agent. */
    static SequenceReset after(long highest) {
        ByteBuffer random = ByteBuffer.wrap(kernel().generateSeed(3 * Long.BYTES));
        long sequence = highest + STEP + (random.getLong() >>> 16);
        return new SequenceReset(sequence, new Cookies(random.getLong(), random.getLong()));
    }

    /** Its {@code generateSeed} reads from the kernel on each call, unlike {@code nextBytes}. */
    private static SecureRandom kernel() {
        try {
            return SecureRandom.getInstance("NativePRNGNonBlocking");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no NativePRNGNonBlocking, which Java for Linux has", e);
        }
    }
}
