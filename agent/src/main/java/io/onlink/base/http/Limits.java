package io.onlink.base.http;

import java.time.Duration;

/** Limits for clients. */
final class Limits {
    /** Length of a request line in bytes; a longer one is answered with 414. */
    static final int REQUEST_LINE = 2 * 1024;

    /** The control socket allows a longer request line, because a path there can have the mesh's settings. */
    static final int COMMAND_LINE = 128 * 1024;

    /** Length of all headers in bytes; longer ones are answered with 431. */
    static final int HEADERS = 6 * 1024;

    /** Length of a body in bytes; a longer one is answered with 413. No endpoint reads the body. */
    static final int BODY = 1024;

    /** Bytes read from a socket at once. This also limits the memory for pipelined requests. */
    static final int READ = 4 * 1024;

    /** Open connections per listener, so that TCP clients cannot block the unix socket. */
    static final int CONNECTIONS = 64;

    /** Bytes of a listener's responses that clients have not read yet. Beyond it, long responses are replaced by 503. */
    static final int UNREAD = 4 << 20;

    /** Bytes written to a socket at once; Java copies them to memory outside the heap. Shorter responses are always sent. */
    static final int WRITE = 64 * 1024;

    /** Time to receive a request, then 408. Also the time to send a response. */
    static final Duration REQUEST = Duration.ofSeconds(5);

    /** Idle time between two requests of a connection; longer than common scrape intervals. */
    static final Duration IDLE = Duration.ofSeconds(75);

    /** Time for an endpoint to answer, then 503. */
    static final Duration ANSWER = Duration.ofSeconds(30);

    /** Time to read and drop input after the last response: a reset would destroy the response on its way. */
    static final Duration LINGER = Duration.ofSeconds(1);

    /** Length of a unix socket's path in bytes: {@code sun_path} has 108 with the final zero (linux/un.h). */
    static final int SOCKET_PATH = 107;

    private Limits() {}
}
