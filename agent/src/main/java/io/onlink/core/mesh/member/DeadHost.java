package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.time.Duration;
import java.time.Instant;

/**
 * A dead host stopped answering without announcing a leave, so this host removed the routes to it. Only monitoring uses
 * this record.
 *
 * @param httpPort the port at which the dead host served metrics; 0 if it served none. A stored record may have
 *     -1 for an unknown port
 * @param since when the host was declared dead, by the wall clock, which is the only clock that survives a restart
 */
public record DeadHost(NodeName name, Ipv4 nodeIp, int httpPort, Instant since) {
    /** Monitoring lists a dead host for this long. The alert for that host fires after five minutes. */
    public static final Duration LISTED = Duration.ofHours(1);

    static DeadHost of(Advertisement advert, Instant since) {
        return new DeadHost(
                advert.name(), advert.address().reachedAt(), advert.attachment().httpPort(), since);
    }

    /** Reads a line of the state file {@code dead}; throws {@link IllegalArgumentException} if it is damaged. */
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

    /**
     * Returns whether monitoring still lists this dead host, which it does for an hour after the host's death. {@code
     * now} may also be up to an hour earlier than {@code since}, because the wall clock may have been set back.
     */
    public boolean isListed(Instant now) {
        return Duration.between(since, now).abs().compareTo(LISTED) < 0;
    }

    /** Returns this record as a line of the state file {@code dead}: name, node IP, port and seconds since 1970. */
    @Override
    public String toString() {
        return name + " " + nodeIp + " " + httpPort + " " + since.getEpochSecond();
    }
}
