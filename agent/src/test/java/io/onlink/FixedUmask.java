package io.onlink;

import jnr.ffi.LibraryLoader;
import org.junit.jupiter.api.extension.Extension;

/** Gives all tests the umask 022. Many users have 002, and the agent refuses files that a group can write. */
public final class FixedUmask implements Extension {
    /** See umask(2). */
    public interface Calls {
        int umask(int mask);
    }

    static {
        LibraryLoader.create(Calls.class).load("c").umask(0022);
    }
}
