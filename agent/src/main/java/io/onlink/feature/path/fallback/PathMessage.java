package io.onlink.feature.path.fallback;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.UdpEndpoint;

/** The messages of {@code fallback.proto}. */
public sealed interface PathMessage {
    record Tell(long sequence, long acknowledged, boolean wantsReply, Offer offer) implements PathMessage {}

    record Request(Ipv4 sender, Ipv4 peer) implements PathMessage {}

    record Answer(Ipv4 peer, UdpEndpoint relay) implements PathMessage {}
}
