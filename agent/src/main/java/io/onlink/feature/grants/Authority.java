package io.onlink.feature.grants;

import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.claim.Rejection.Reason;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantCodec;
import io.onlink.core.mesh.grant.GrantToken;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Verifies grants with the authority's public keys. There are several keys while the authority's key is being replaced,
 * and a signature by any of them is sufficient.
 *
 * <p>The results are cached, because a signature takes long to verify. Any thread may use this class.
 */
public final class Authority implements ClaimPolicy.Approver {
    /** The largest number of keys in an authority file. */
    public static final int MAX_KEYS = 4;

    /** The largest authority file, in characters. */
    public static final int MAX_FILE = 8192;

    static final String LABEL = "PUBLIC KEY";

    /** The cache holds this many verdicts, which is more than the number of members that a node accepts. */
    private static final int CACHE_SIZE = 16_384;

    private final List<PublicKey> keys;
    private final Map<GrantToken, Verdict> verdicts = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<GrantToken, Verdict> eldest) {
            return size() > CACHE_SIZE;
        }
    };
    private long verifications;

    /**
     * The result of verifying a grant's signature and parsing its content.
     *
     * @param grant the parsed grant; null if it is invalid
     * @param problem why the grant is invalid, as a message for people; empty if it is valid
     */
    public record Verdict(@Nullable Grant grant, String problem) {}

    private Authority(List<PublicKey> keys) {
        this.keys = List.copyOf(keys);
    }

    /**
     * Parses an authority file: 1 to {@value #MAX_KEYS} public keys in PEM.
     *
     * @throws IllegalArgumentException if the text is invalid; the caller puts the file's name before the message
     */
    public static Authority parse(String pem) {
        List<byte[]> blocks = Pem.decode(LABEL, pem);
        if (pem.length() > MAX_FILE || blocks.isEmpty() || blocks.size() > MAX_KEYS) {
            throw new IllegalArgumentException("is not a file with 1 to " + MAX_KEYS + " PEM public keys");
        }
        List<PublicKey> keys = new ArrayList<>();
        try {
            KeyFactory factory = KeyFactory.getInstance(AuthorityKey.ALGORITHM);
            for (byte[] der : blocks) {
                keys.add(factory.generatePublic(new X509EncodedKeySpec(der)));
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("contains a key that is not an Ed25519 public key", e);
        }
        return new Authority(keys);
    }

    /** Verifies the signature of a grant, and returns the parsed grant or the reason why it is invalid. */
    public synchronized Verdict verify(GrantToken token) {
        return verdicts.computeIfAbsent(token, this::check);
    }

    private Verdict check(GrantToken token) {
        byte[] bytes = token.bytes();
        int length = bytes.length - GrantToken.SIGNATURE;
        if (length <= 0) {
            return new Verdict(null, "the grant has no signature");
        }
        byte[] body = Arrays.copyOf(bytes, length);
        byte[] signature = Arrays.copyOfRange(bytes, length, bytes.length);
        if (keys.stream().noneMatch(key -> isSigned(key, AuthorityKey.PURPOSE, body, signature))) {
            return new Verdict(null, "the grant is not signed by this mesh's authority " + fingerprints());
        }
        try {
            return new Verdict(GrantCodec.decode(body), "");
        } catch (IllegalArgumentException e) {
            return new Verdict(null, "the grant cannot be read: " + e.getMessage());
        }
    }

    @Override
    public Optional<Rejection> refuse(Advertisement advert) {
        if (advert.grant().isNone()) {
            return ClaimPolicy.refused(advert, Reason.GRANT_MISSING, "node IP " + advert.address() + " has no grant");
        }
        Verdict verdict = verify(advert.grant());
        Grant grant = verdict.grant();
        if (grant == null) {
            return ClaimPolicy.refused(advert, Reason.GRANT_BAD, verdict.problem());
        }
        if (advert.isBehindSharedNat()
                && grant.node().equals(advert.name().text())
                && !grant.nodeIps().contains(advert.publicIp())) {
            return ClaimPolicy.refused(
                    advert, Reason.GRANT_EXCEEDED, "the grant lacks the placeholder of " + advert.address());
        }
        String excess = grant.excess(advert.name().text(), advert.nodeIp(), advert.subnets(), advert.key());
        excess = excess.isEmpty() ? grant.excess(advert.name().text(), advert.publicIp(), List.of()) : excess;
        return excess.isEmpty() ? Optional.empty() : ClaimPolicy.refused(advert, Reason.GRANT_EXCEEDED, excess);
    }

    @Override
    public boolean allows(Advertisement advert, Prefix prefix) {
        Grant grant = verify(advert.grant()).grant();
        return grant != null && grant.subnets().stream().anyMatch(granted -> granted.contains(prefix));
    }

    @Override
    public boolean namesKey(Advertisement advert) {
        Grant grant = verify(advert.grant()).grant();
        return grant != null && grant.nodeKey().isPresent();
    }

    /** Verifies an {@link AuthorityKey#approve} signature. Malformed text gives false. Any thread may call this. */
    public boolean approves(String statement, String approval) {
        return approval.matches("[0-9a-f]{128}")
                && keys.stream()
                        .anyMatch(key -> isSigned(
                                key,
                                AuthorityKey.APPROVAL,
                                statement.getBytes(StandardCharsets.US_ASCII),
                                HexFormat.of().parseHex(approval)));
    }

    private boolean isSigned(PublicKey key, byte[] purpose, byte[] body, byte[] signature) {
        verifications++;
        // The raw Ed25519 key is the last part of its SubjectPublicKeyInfo (RFC 8410 section 4).
        byte[] info = key.getEncoded();
        return new NodeKey(Arrays.copyOfRange(info, info.length - NodeKey.BYTES, info.length))
                .hasSigned(
                        ByteBuffer.allocate(purpose.length + body.length)
                                .put(purpose)
                                .put(body)
                                .array(),
                        signature);
    }

    /** Returns the number of signatures verified so far. Tests use it to check the cache. */
    long verifications() {
        return verifications;
    }

    /** Returns a fingerprint for each key: the first 8 hex digits of the SHA-256 of its SubjectPublicKeyInfo. */
    public List<String> fingerprints() {
        return keys.stream().map(key -> fingerprint(key.getEncoded())).toList();
    }

    private static String fingerprint(byte[] der) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(der);
            return HexFormat.of().formatHex(hash, 0, 4);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no SHA-256", e);
        }
    }
}
