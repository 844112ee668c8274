/**
 * A small HTTP server: health and metrics over TCP, control over a unix socket, both on one event loop thread.
 *
 * <p>TCP clients can only read: they reach only GET endpoints that are marked for them. Everything that a client can send
 * or keep open is limited ({@link io.onlink.base.http.Limits}). Endpoints run on the event loop thread and must not block; slow
 * ones complete their response later, from any thread. If an endpoint throws, its client gets status 500.
 */
@NullMarked
package io.onlink.base.http;

import org.jspecify.annotations.NullMarked;
