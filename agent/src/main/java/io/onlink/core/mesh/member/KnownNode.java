package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.HostAddress;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.GrantToken;
import java.util.Optional;

/**
 * The name, node IP and node key that identify a host from one run to the next.
 *
 * @param key empty if the host's claim or its stored record names none
 * @param since when the host that keeps this record first saw that key, in seconds since 1970; for display only
 */
public record KnownNode(NodeName name, Ipv4 nodeIp, Optional<NodeKey> key, Granted grant, long since) {
    /** Stands for a missing node key or signature in a line of text. */
    public static final String NONE = "-";

    /** The kind of a host's grant: none, valid for any node key, or for one only. Files and messages use the names. */
    public enum Granted {
        NO,
        ANY_KEY,
        OWN_KEY;

        public static Granted of(GrantToken grant) {
            return grant.isNone() ? NO : grant.namesKey() ? OWN_KEY : ANY_KEY;
        }
    }

    public static KnownNode of(Advertisement advert, long since) {
        return new KnownNode(advert.name(), advert.nodeIp(), advert.key(), Granted.of(advert.grant()), since);
    }

    /** Parses a line that {@link #toString} has written, or throws {@link IllegalArgumentException}. */
    public static KnownNode parse(String line) {
        String[] words = line.split(" ", 6);
        if (words.length != 5) {
            throw new IllegalArgumentException("a line does not describe a host");
        }
        return new KnownNode(
                new NodeName(words[0]),
                Ipv4.parse(words[1]),
                words[2].equals(NONE) ? Optional.empty() : Optional.of(NodeKey.parse(words[2])),
                Granted.valueOf(words[3]),
                Long.parseLong(words[4]));
    }

    /** Returns the host's address; empty behind shared NAT, where only the host's {@link Placeholder} is stored. */
    public Optional<HostAddress> address() {
        return key.map(Placeholder::of).equals(Optional.of(nodeIp))
                ? Optional.empty()
                : Optional.of(HostAddress.of(nodeIp));
    }

    /** Returns {@code NAME NODE_IP KEY GRANT SINCE} as one line of ASCII, which {@link #parse} reads. */
    @Override
    public String toString() {
        return name + " " + nodeIp + " " + key.map(NodeKey::toString).orElse(NONE) + " " + grant + " " + since;
    }
}
