package io.onlink.core.state;

import io.onlink.base.error.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/** The files in which an agent keeps its state. The table in docs/internals/protocol.md is generated from this list. */
public enum StateFile {
    VIEW(
            "the number of peers (4), and each advertisement with its length (2)",
            "routes are not affected, but after a restart this host would have none until a peer answers"),
    PLACES(
            "the address (4) and port (2) of each member",
            "after a restart, this agent would not try to rejoin lost members"),
    SUBNETS(
            "a line for each subnet or LAN of a peer that has an unreachable route",
            "after a reboot, the subnets of peers that are gone get no unreachable routes"),
    FINGERPRINTS(
            "a line for each mesh key, and for each deleted key whose peers are still being checked; the line `deleted` after the first such check",
            "a key that is deleted while the agent is stopped expels no host"),
    DEAD(
            "a line for each host that died in the last hour: name, node IP, HTTP port or -1, seconds since 1970",
            "after a restart, Prometheus no longer finds the hosts that have died"),
    NODES(
            "a line for each of up to 12,000 lasting hosts: name, node IP, node key or `-`, grant (`NO`, `ANY_KEY` or `OWN_KEY`), time when the key was first seen",
            "after a restart, this host no longer knows the dead hosts and the ages of node keys"),
    REMOVED(
            "the same for each removed host, followed by the authority's signature or `-`",
            "after a restart, this host accepts removed hosts until a peer tells it of them"),
    FORMER(
            "the same for each host that is short-lived, has left or was forgotten, followed by the time of its loss or 0",
            "after a restart, 'onlink remove' does not know short-lived hosts that are gone"),
    FORGOTTEN(
            "a line for each `onlink forget`: its number, the names with commas, the authority's signature or `-`",
            "after a restart, this host cannot tell others which hosts were forgotten"),
    SETTINGS(
            "the line of the [mesh's settings](mesh-settings.md#the-line) or `-`,"
                    + " a line with the fingerprints of this host's mesh keys,"
                    + " the last draft or `-`, and each lost line",
            "after a restart, this host has older settings of the mesh until a member tells it the newest"),
    RESERVED(
            "a line for each reserved subnet, the oldest first: name, node IP, subnet",
            "after a restart, this host does not keep new hosts from the subnets of hosts that are gone"),
    NODE_KEY(
            "the private key in hexadecimal, and a line with the host's name",
            "this host has another node key after its next start"),
    NODE_KEY_NEXT(
            "the new `node-key` of a renamed host, until the agent has started with it",
            "this host has another node key after its next start"),
    KEYS(
            "the lines `key KEY`, `replaced FINGERPRINT` and `rotation STEP BALLOT`",
            "this host cannot take part in a change of the mesh key"),
    ACCESS(
            "with `access: enforce`, a line `--setting=value` for that mode, the tunnel, the bridge, each subnet and each prefix of the overlay",
            "a boot with a mistake in the settings may leave the workloads without access rules"),
    FACTS(
            "lines with a name and a URL-encoded value; `FactsFile` describes the names",
            "at its start, the agent has to find out this host's addresses again"),
    ACCESS_NFT(
            "with `access: enforce`, the line `# onlink access-nft 1` and a script for `nft` that closes this host's subnets",
            "if the agent runs in a container, a boot may leave the workloads without access rules"),
    WORKLOADS(
            "a line `--setting=value` for each subnet and for the settings that workloads need at boot;"
                    + " lines `containers NAME` and `machines NAME` say where other bridges lead;"
                    + " `unreachable PREFIX` is a route for the overlay",
            "after a boot, workloads may need the agent to reach the outside"),
    GENERATION("the number of the last run", "peers may take longer to accept this host after its next restart"),
    SENIORITY(
            "the age rank of this host's claim, its IPv4 subnets and its name; only `0` after `leave` or `renumber`,"
                    + " and the rank 0 after a leave by power-off",
            "peers may take longer to accept this host after its next restart"),
    SENIORITY6(
            "the same with its IPv6 subnets; it counts only if `seniority` has the same rank",
            "peers may take longer to accept this host after its next restart"),
    BEFORE(
            "original values of sysctls, and the links and addresses that agents have added, `name = value`, for `onlink cleanup`",
            "'onlink cleanup' will not restore all host settings"),
    TOKENS(
            "a line for each join token of this host: ID, group or `-`, and the time of its expiry or `never`",
            "the agent does not know the join tokens of this host"),
    DRAINED(
            "a line for each service that `onlink drain` has taken out on this host, or the line `*` for all",
            "after a restart, drained instances are in the answers again"),
    REACHED(
            "a line for each peer that has answered without a relay: name, node IP",
            "after a restart, no relay replaces a path that is broken by then"),
    PORTS(
            "a line for each port of the bridge: its interface index, that of the bridge, the boot ID"
                    + " and the network namespace",
            "after a restart, the status does not name the ports that a deleted bridge has left behind"),
    HISTORY(
            "a line for each of the last 256 changes: number, time, kind, peer, text, and the keys and values of the details, each URL-encoded",
            "after a restart, 'onlink history' lacks the latest changes");

    private final String content;
    private final String consequence;

    StateFile(String content, String consequence) {
        this.content = content;
        this.consequence = consequence;
    }

    /** Returns the file's name in the state directory, such as {@code node-key}. It must never change. */
    public String fileName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Path in(Path directory) {
        return directory.resolve(fileName());
    }

    /** Returns the description of the file's content, for the table in the docs. */
    public String content() {
        return content;
    }

    /** Returns the text that tells the user, in a warning, what follows if this file cannot be written or read. */
    String consequence() {
        return consequence;
    }

    /**
     * Reads this file from the state directory, and returns its decoded content; empty if there is no file.
     *
     * @throws IOException also if the file is damaged. The decoder says so by an {@link IllegalArgumentException}
     */
    <T> Optional<T> read(Path directory, int maxBytes, Function<byte[], T> decoder) throws IOException {
        try {
            return AtomicFiles.read(in(directory), maxBytes).map(decoder);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Reads and decodes this file; empty if it is missing or unusable. The latter logs a warning that ends with {@code
     * follows}, which tells the user the consequence.
     */
    <T> Optional<T> readOrIgnore(Path directory, int maxBytes, Function<byte[], T> decoder, String follows) {
        try {
            return read(directory, maxBytes, decoder);
        } catch (IOException e) {
            LoggerFactory.getLogger(StateFile.class)
                    .warn("ignoring {}: {}; {}", in(directory), IoErrors.text(e), follows);
            return Optional.empty();
        }
    }

    /** Replaces the file, and returns when it is on the disk. An agent calls it through {@link StateDirectory}. */
    void write(Path directory, byte[] content) throws IOException {
        AtomicFiles.replace(in(directory), ByteBuffer.wrap(content));
    }
}
