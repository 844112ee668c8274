package io.onlink.feature.grants.command.token;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** The host's time zone, in which sshd reads a token's expiry time. The user's variable TZ does not affect it. */
final class HostZone {
    static final ZoneId ZONE = of(Path.of("/etc/localtime"));

    private HostZone() {}

    /** Returns the zone of a localtime(5) file. The file can be a copy, so the zone is found by its content. */
    private static ZoneId of(Path file) {
        try {
            long size = Files.size(file);
            for (String name : ZoneId.getAvailableZoneIds()) {
                Path known = Path.of("/usr/share/zoneinfo", name);
                if (known.toFile().length() == size && Files.mismatch(known, file) == -1) {
                    return ZoneId.of(name);
                }
            }
            return ZoneId.systemDefault();
        } catch (IOException unreadable) {
            // The C library also uses UTC if it cannot read the file.
            return ZoneOffset.UTC;
        }
    }
}
