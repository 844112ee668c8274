package io.onlink.base.http;

/**
 * A response.
 *
 * @param status the HTTP status, 200 to 599
 * @param contentType such as {@code text/plain; charset=utf-8}
 * @param body sent in UTF-8
 */
public record Response(int status, String contentType, String body) {
    private static final String TEXT = "text/plain; charset=utf-8";

    public Response {
        if (status < 200 || status > 599) {
            throw new IllegalArgumentException("a response cannot have the status " + status);
        }
    }

    /** One line of plain text; the line end is added. */
    public static Response text(int status, String line) {
        return new Response(status, TEXT, line + "\n");
    }

    /** Plain text with its line ends. */
    public static Response lines(int status, String text) {
        return new Response(status, TEXT, text);
    }

    /** JSON, with status 200. */
    public static Response json(String text) {
        return new Response(200, "application/json; charset=utf-8", text);
    }
}
