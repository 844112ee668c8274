package io.onlink.base.error;

import java.time.Duration;

/**
 * Another program has missed its deadline. The exception is unchecked, so that no caller takes the silence for an
 * answer such as "not active". Unless a caller catches it, the command ends with {@link ExitException#UNAVAILABLE}.
 */
public final class NoAnswerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NoAnswerException(String who, Duration deadline) {
        super(who + " has not answered within " + deadline.toSeconds() + " s");
    }

    public String text() {
        return String.valueOf(getMessage());
    }
}
