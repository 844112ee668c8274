package io.onlink.feature.kubernetes;

import java.net.HttpURLConnection;

/** The API server has not answered a request, or has refused it. */
final class ApiException extends Exception {
    private static final long serialVersionUID = 1;

    /** The HTTP status; 0 without a response. */
    final int status;

    /** The kind of object that the server says does not exist, such as {@code nodes}; empty for any other failure. */
    final String missing;

    ApiException(String text) {
        this(0, "", text);
    }

    ApiException(int status, String missing, String text) {
        super(text);
        this.status = status;
        this.missing = missing;
    }

    String text() {
        return String.valueOf(getMessage());
    }

    /** Whether the service account lacks a permission, so that waiting does not help. */
    boolean isForbidden() {
        return status == HttpURLConnection.HTTP_FORBIDDEN;
    }
}
