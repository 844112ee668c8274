package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import java.time.Duration;
import java.time.Instant;

/**
 * A host that lost its routes without a leave. Only monitoring uses this.
 *
 * @param httpPort as in its last {@code Attachment}; -1 if its agent did not tell
 * @param since by the wall clock, which is the only one that survives a restart
 */
public record DeadHost(NodeName name, Ipv4 nodeIp, int httpPort, Instant since) {
    /** How long a dead host stays listed. Its alert fires after five minutes. */
    public static final Duration LISTED = Duration.ofHours(1);

    /**
     * Reads the form of {@link #toString}.
     *
     * @throws IllegalArgumentException if the line has another one
     */
    public static DeadHost parse(String line) {
        if (!line.matches("\\S+ \\S+ (-1|[0-9]{1,5}) [0-9]{1,12}")) {
            throw new IllegalArgumentException("a line is not NAME ADDRESS PORT SECONDS");
        }
        String[] words = line.split(" ", -1);
        return new DeadHost(
                new NodeName(words[0]),
                Ipv4.parse(words[1]),
                Integer.parseInt(words[2]),
                Instant.ofEpochSecond(Long.parseLong(words[3])));
    }

    /** A clock that was set back does not keep it for longer. */
    public boolean isListed(Instant now) {
        return Duration.between(since, now).abs().compareTo(LISTED) < 0;
    }

    /** Name, node IP, port and seconds since 1970. */
    @Override
    public String toString() {
        return name + " " + nodeIp + " " + httpPort + " " + since.getEpochSecond();
    }
}
