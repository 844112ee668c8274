package io.onlink.observe;

import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent.What;
import java.util.Map;
import java.util.TreeMap;

/**
 * This listener adds an event to {@code onlink history} and to the log when a known host's public key changes, or when
 * a subnet that was reserved for one host is given to another.
 */
public record HostHistory(History history) implements HostRegister.Listener {
    @Override
    public void keyChanged(KnownNode before, KnownNode now) {
        String from = before.key().map(NodeKey::fingerprint).orElse("none");
        String to = now.key().map(NodeKey::fingerprint).orElse("none");
        history.addAndLog(
                What.NODE_KEY,
                now.name().text(),
                "peer " + now.name() + " has the node key " + to + "; it had " + from,
                Map.of("from", from, "to", to));
    }

    @Override
    public void givenOut(Held held, NodeName taker) {
        history.addAndLog(
                What.RESIZED,
                held.owner().text(),
                "the subnet " + held.subnet() + " was reserved for " + held.owner() + ", and is given to " + taker,
                new TreeMap<>(
                        Map.of("subnets", "", "subnets_before", held.subnet().toString(), "given_to", taker.text())));
    }
}
