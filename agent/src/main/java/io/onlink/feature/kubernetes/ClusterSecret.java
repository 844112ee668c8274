package io.onlink.feature.kubernetes;

import io.onlink.base.config.Config;
import io.onlink.base.crypto.BadKeyFile;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.error.IoErrors;
import io.onlink.base.http.Tree;
import io.onlink.core.state.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Secret with the first key and the kind of subnets. The manifests bring it empty, so that no pod needs the right to create a Secret.
 * Its key is restored if it gets lost, and deleted while the Secret {@code onlink-key} has priority.
 */
final class ClusterSecret {
    static final String NAME = "onlink-cluster";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSecret.class);

    private final Api api;
    private final Path mounted;

    /** The keys in use. It outlasts the pod, but not a boot: a node that was off may have old keys. */
    private final Path copy;

    private String copied = "";

    ClusterSecret(Config config, Api api) {
        this.api = api;
        this.mounted = config.keyFile();
        this.copy = config.runDir().resolve("cluster.key");
    }

    Tree get() throws ApiException {
        return api.get(path());
    }

    /** Fails with 409 if the Secret has changed since it was read. */
    void add(Tree secret, Map<String, String> entries) throws ApiException {
        patch(secret, "stringData", entries);
    }

    private void patch(Tree secret, String field, Map<String, ?> entries) throws ApiException {
        String version = secret.text("metadata", "resourceVersion");
        api.patch(path(), Map.of("metadata", Map.of("resourceVersion", version), field, entries));
    }

    private String path() throws ApiException {
        try {
            return "namespaces/" + api.account.namespace() + "/secrets/" + NAME;
        } catch (IOException e) {
            throw new ApiException("cannot use the service account: " + IoErrors.text(e));
        }
    }

    /** Copies the mounted keys if they have changed. */
    void remember() {
        String keys = read(mounted).map(Keyring::text).orElse(copied);
        if (!keys.equals(copied)) {
            copied = keys;
            try {
                AtomicFiles.replace(copy, StandardCharsets.US_ASCII.encode(keys));
            } catch (IOException e) {
                LOG.warn("cannot keep a copy of the mesh key, so a lost Secret stays lost: {}", IoErrors.text(e));
            }
        }
    }

    /** Whether the pod's volume shows that {@link #repair} has work. The volume can be a minute behind the Secrets. */
    boolean needsRepair() {
        return isLost() || isSuperseded();
    }

    private boolean isLost() {
        return !Files.exists(mounted) && read(copy).isPresent();
    }

    /** The volume also has the key of each Secret under the Secret's name. */
    private boolean isSuperseded() {
        return Files.exists(mounted.resolveSibling(NAME))
                && read(mounted.resolveSibling("onlink-key")).isPresent();
    }

    /** Returns what it has done. */
    Optional<String> repair() throws ApiException {
        Tree secret = get();
        boolean hasKey = !secret.text("data", "key").isEmpty();
        Optional<Keyring> kept = read(copy);
        if (!hasKey && isLost() && kept.isPresent()) {
            add(secret, Map.of("key", kept.get().text()));
            return Optional.of("restored the mesh key in the Secret " + NAME);
        } else if (hasKey && isSuperseded()) {
            patch(secret, "data", Collections.singletonMap("key", null));
            return Optional.of("deleted the key in the Secret " + NAME + ", because onlink-key has priority");
        }
        return Optional.empty();
    }

    private static Optional<Keyring> read(Path file) {
        try {
            return Optional.of(new KeyFile(file, null).read());
        } catch (BadKeyFile e) {
            return Optional.empty();
        }
    }
}
