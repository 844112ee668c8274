package io.onlink.feature.unreachable;

import io.onlink.base.inet.Ip;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name servers of a host (resolv.conf(5)), and those that systemd-resolved forwards to. */
public final class NameServers {
    private static final Pattern LINE = Pattern.compile("(?m)^nameserver[ \\t]+([0-9a-fA-F.:]+)");

    private NameServers() {}

    /** Reads the files of the host whose root directory this is. Skips files and addresses that cannot be read. */
    public static List<Ip> of(Path root) {
        List<Ip> servers = new ArrayList<>();
        for (String file : List.of("etc/resolv.conf", "run/systemd/resolve/resolv.conf")) {
            Matcher line = LINE.matcher(read(root.resolve(file)));
            while (line.find()) {
                try {
                    servers.add(Ip.parse(line.group(1)));
                } catch (IllegalArgumentException e) {
                    // The other lines still count.
                }
            }
        }
        return servers;
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
