package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.RejectReason;
import java.util.Map;

/**
 * Counters of the gossip sockets since the agent started.
 *
 * @param datagramsReceived UDP datagrams received, including rejected ones
 * @param datagramsSent UDP datagrams sent
 * @param bytesReceived bytes received over UDP and TCP, without headers
 * @param bytesSent bytes sent over UDP and TCP, without headers
 * @param sessions sessions opened with other agents
 * @param refused packets and connections rejected, with an entry for each reason
 * @param unknownKeys packets from members that were sealed with a mesh key that this host lacks, by source IP address
 */
public record GossipCounters(
        long datagramsReceived,
        long datagramsSent,
        long bytesReceived,
        long bytesSent,
        long sessions,
        Map<RejectReason, Long> refused,
        Map<String, Long> unknownKeys) {}
