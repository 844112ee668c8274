package io.onlink.released;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.grants.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What 0.4.0 has added to the formats in {@link Recorded}. The README in its directory tells how it was recorded. */
public final class Recorded040 {
    public static final Path STATE = Recorded.copyOf("state-b6b00899");

    /** The two addresses of h5, which is behind shared NAT. */
    public static final Ipv4 PLACEHOLDER = Ipv4.parse("198.19.130.16");

    public static final Ipv4 PRIVATE_IP = Ipv4.parse("192.168.1.5");

    private Recorded040() {}

    public static Authority authority() throws IOException {
        return Authority.parse(Files.readString(STATE.resolve("authority.pub")));
    }
}
