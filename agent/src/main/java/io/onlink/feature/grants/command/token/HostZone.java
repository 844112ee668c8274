package io.onlink.feature.grants.command.token;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** The time zone in which sshd reads a local time. It is that of the host, whatever the user's variable TZ says. */
final class HostZone {
    static final ZoneId ZONE = of(Path.of("/etc/localtime"));

    private HostZone() {}

    /** Returns the zone of a file in the format of localtime(5). It compares the content, as the file can be a copy. */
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
            // The C library does the same.
            return ZoneOffset.UTC;
        }
    }
}
