package io.onlink.feature.path.probe;

import io.onlink.base.inet.Ip;

/** Sends the packets of {@link Probes}. No call waits, and each packet can be lost. */
public interface ProbeIo {
    /**
     * Sends a probe or a reply by the routes in use.
     *
     * @param ecn the ECN field (RFC 3168 section 5), 0 to 3
     */
    void sendProbe(Ip to, int port, Packet packet, int ecn);

    /** Sends a trial or a reply through one link. An empty name stands for the tunnel. */
    void sendTrial(String link, Ip from, Ip to, Packet packet);
}
