package io.onlink.feature.grants;

import io.onlink.base.config.Config;
import io.onlink.base.config.InputText;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The contents of the files that the settings {@code authority} and {@code grant} name.
 *
 * @param authority verifies the grants of all nodes; empty if the setting is not set
 * @param grant this node's grant, which proves its claim to the peers
 */
public record GrantFiles(Optional<Authority> authority, GrantToken grant) {
    private static final Logger LOG = LoggerFactory.getLogger(GrantFiles.class);

    /**
     * Reads the authority's public keys and this node's grant, and checks the grant against this node.
     *
     * @throws ExitException if a file cannot be read, or if the grant does not cover this node
     */
    public static GrantFiles read(Config config, Ipv4 nodeIp, NodeKey key) throws ExitException {
        GrantFiles files = read(config, Optional.of(nodeIp));
        files.checkKey(config, nodeIp, Optional.of(key));
        files.authority()
                .ifPresent(signer ->
                        LOG.info("only claims with a grant of authority {} are accepted", signer.fingerprints()));
        return files;
    }

    /** Fails if the grant does not fit this host's node key. {@code key} is empty if the host has no node key. */
    public void checkKey(Config config, Ipv4 nodeIp, Optional<NodeKey> key) throws ExitException {
        Grant granted = verified().orElse(null);
        if (granted == null) {
            return;
        }
        GrantAdvice advice = GrantAdvice.of(config, nodeIp);
        Optional<String> own = key.map(NodeKey::fingerprint);
        if (granted.nodeKey().isPresent() && !granted.nodeKey().equals(own)) {
            throw ExitException.config("grant: it is for the node key "
                    + granted.nodeKey().get() + ", but this host has " + own.orElse("none") + "; "
                    + advice.replacement());
        }
        if (config.sharedNat() && key.isPresent() && !granted.nodeIps().contains(Placeholder.of(key.get()))) {
            throw ExitException.config("grant: behind shared NAT, it must also name this host's placeholder "
                    + Placeholder.of(key.get()) + "; " + advice.renewal(key.get()));
        }
    }

    /** Reads the authority file and the grant, and checks all but the node key. An empty node IP is not checked. */
    public static GrantFiles read(Config config, Optional<Ipv4> nodeIp) throws ExitException {
        Optional<Authority> authority = Optional.empty();
        if (config.authority().isPresent()) {
            Path file = config.authority().get();
            refuseWritable(file);
            authority = Optional.of(parse("authority", file, Authority.MAX_FILE, Authority::parse));
        }
        GrantToken grant = GrantToken.NONE;
        if (config.grant().isPresent()) {
            grant = parse("grant", config.grant().get(), GrantToken.MAX_FILE, GrantToken::parse);
        }
        if (authority.isPresent()) {
            check(config, nodeIp, authority.get().verify(grant));
        }
        return new GrantFiles(authority, grant);
    }

    private static void check(Config config, Optional<Ipv4> nodeIp, Authority.Verdict verdict) throws ExitException {
        Grant granted = verdict.grant();
        String problem = granted == null
                ? verdict.problem()
                : granted.excess(
                        config.nodeName(), nodeIp.orElse(granted.nodeIps().get(0)), config.subnets());
        if (problem.isEmpty() && granted != null && config.publicIp().isPresent()) {
            problem = granted.excess(config.nodeName(), config.publicIp().get(), List.of());
        }
        if (!problem.isEmpty()) {
            throw ExitException.config(
                    "grant: " + config.grant().map(Path::toString).orElse("none") + ": " + problem + "; "
                            + advice(config, nodeIp, granted));
        }
    }

    private static String advice(Config config, Optional<Ipv4> nodeIp, @Nullable Grant granted) {
        if (granted == null || granted.nodeKey().isEmpty()) {
            return "create a grant for this node's name, node IP and subnets (onlink authority)";
        }
        GrantAdvice advice =
                GrantAdvice.of(config, nodeIp.orElse(granted.nodeIps().get(0)));
        return granted.node().equals(config.nodeName())
                ? advice.renewal()
                : "to rename this host, " + advice.renaming(granted.node());
    }

    /** Returns this node's verified grant, or nothing if no authority is set. */
    public Optional<Grant> verified() {
        return authority.map(signer -> signer.verify(grant).grant());
    }

    /** Fails if other users can write the authority file. They could make this host accept any claim. */
    private static void refuseWritable(Path file) throws ExitException {
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.contains(PosixFilePermission.GROUP_WRITE)
                    || permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
                throw ExitException.config("authority: " + file + " is writable by other users; run chmod 644 " + file);
            }
        } catch (IOException e) {
            throw unreadable("authority", file, e);
        }
    }

    private static <T> T parse(String setting, Path file, int maxBytes, Function<String, T> parser)
            throws ExitException {
        try {
            return parser.apply(InputText.read(file, maxBytes));
        } catch (IOException e) {
            throw unreadable(setting, file, e);
        } catch (IllegalArgumentException e) {
            throw ExitException.config(setting + ": " + file + " " + e.getMessage());
        }
    }

    private static ExitException unreadable(String setting, Path file, IOException why) {
        return ExitException.config(setting + ": " + file + " cannot be read: " + IoErrors.text(why));
    }
}
