package io.onlink.feature.rotation.protocol;

import io.onlink.base.key.NodeKey;
import java.util.Optional;

/**
 * Identifies one attempt to rotate the key, and orders attempts as in Paxos. Its text is what the authority signs.
 *
 * @param meshKey the fingerprint of the coordinator's mesh key. A host that no longer has that key ignores the ballot
 */
record Ballot(long number, NodeKey coordinator, String meshKey) {
    static Optional<Ballot> parse(String text) {
        if (!text.matches("rotate [1-9][0-9]{0,17} [0-9a-f]{64} [0-9a-f]{8}")) {
            return Optional.empty();
        }
        String[] words = text.split(" ", -1);
        return Optional.of(new Ballot(Long.parseLong(words[1]), NodeKey.parse(words[2]), words[3]));
    }

    boolean isAfter(Ballot other) {
        return number != other.number
                ? number > other.number
                : coordinator.toString().compareTo(other.coordinator.toString()) > 0;
    }

    @Override
    public String toString() {
        return "rotate " + number + " " + coordinator + " " + meshKey;
    }
}
