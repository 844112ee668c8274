package io.onlink.feature.names;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.ServiceNames;
import io.onlink.feature.workload.NetworkFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * This file gives dnsmasq the addresses of the services, in the format of hosts(5). The agent writes it into its run
 * directory, and root checks and copies it.
 */
public final class ServicesFile {
    /** dnsmasq reads this copy. It outlasts the agent, but not a boot. */
    public static final Path COPY = ResolverFiles.DIRECTORY.resolve("services");

    static final String NAME = "services";

    private static final int MAX_BYTES = 32 << 20;
    private static final Pattern LINE = Pattern.compile("[0-9a-f.:]{2,39} [a-z0-9_-]{1,63}\\.onlink");

    private ServicesFile() {}

    /** Writes this text for root, and returns whether dnsmasq has it already. */
    static boolean offer(Path runDir, String text) throws IOException {
        if (Files.isDirectory(runDir)) {
            NetworkFiles.write(runDir.resolve(NAME), text);
        }
        return isCopied(text);
    }

    /** Returns whether this host's dnsmasq gives this address for the service. */
    public static boolean answers(String service, Ip address) {
        try {
            return Files.readAllLines(COPY).contains(address + " " + service + ServiceNames.DOMAIN);
        } catch (IOException missing) {
            return false;
        }
    }

    /** Returns whether dnsmasq's file has this text. */
    public static boolean isCopied(String text) throws IOException {
        return Files.exists(COPY) ? Files.readString(COPY).equals(text) : text.isEmpty();
    }

    /**
     * Returns those lines of the agent's file that have only an address and the name of a service. The agent could
     * write anything, so this method reads at most 32 MiB, follows no link, and does not wait for a FIFO.
     */
    public static String readChecked(Path runDir) throws IOException {
        Path file = runDir.resolve(NAME);
        if (Files.isSymbolicLink(file)) {
            return "";
        }
        // A FIFO blocks an open for reading alone, but not one for reading and writing; see fifo(7). Its size is 0.
        try (SeekableByteChannel channel = Files.newByteChannel(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            byte[] bytes = Channels.newInputStream(channel).readNBytes((int) Math.min(channel.size(), MAX_BYTES));
            return new String(bytes, StandardCharsets.ISO_8859_1)
                    .lines()
                    .filter(LINE.asMatchPredicate())
                    .collect(Collectors.mapping(line -> line + "\n", Collectors.joining()));
        }
    }
}
