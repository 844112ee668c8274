package io.onlink.base.crypto;

/** A key file that cannot be used. The message names the file, the mistake and the fix. It never contains a key. */
public final class BadKeyFile extends Exception {
    private static final long serialVersionUID = 1L;

    BadKeyFile(String message) {
        super(message);
    }
}
