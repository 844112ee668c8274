package io.onlink.core.gossip.swim;

/** A message to send. It may be lost: the protocol never depends on a single message. */
public record Send(Contact to, Message message) {}
