package io.onlink.core.gossip.swim;

/** A gossip message that {@link Swim} asks its caller to send. It may be lost: SWIM never depends on one message. */
public record Send(Contact to, Message message) {}
