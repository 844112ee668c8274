package io.onlink.feature.grants;

import io.onlink.base.inet.Family;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantCodec;
import io.onlink.core.mesh.grant.GrantToken;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/** The private key of an authority. Commands sign grants, rotations and removals with it; no agent uses it. */
public final class AuthorityKey {
    static final String ALGORITHM = "Ed25519";

    /** These bytes precede each grant when it is signed, so that the signature is not valid for other data. */
    static final byte[] PURPOSE = "onlink grant\n".getBytes(StandardCharsets.US_ASCII);

    static final byte[] APPROVAL = "onlink approval\n".getBytes(StandardCharsets.US_ASCII);

    private static final String LABEL = "PRIVATE KEY";

    private final PrivateKey key;

    private AuthorityKey(PrivateKey key) {
        this.key = key;
    }

    /**
     * The contents of the two files of a new key pair.
     *
     * @param privatePem the secret private key, as PKCS #8 (RFC 5958) in PEM
     * @param publicPem the public key for every agent, as SubjectPublicKeyInfo (RFC 8410) in PEM
     */
    public record Files(String privatePem, String publicPem) {
        /** Returns a fixed text, so that the private key is never printed. */
        @Override
        public String toString() {
            return "authority key";
        }
    }

    public static Files generate() {
        try {
            KeyPair pair = KeyPairGenerator.getInstance(ALGORITHM).generateKeyPair();
            return new Files(
                    Pem.encode(LABEL, pair.getPrivate().getEncoded()),
                    Pem.encode(Authority.LABEL, pair.getPublic().getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no Ed25519", e);
        }
    }

    /**
     * Parses a private key file.
     *
     * @throws IllegalArgumentException if the text is invalid; the caller puts the file's name before the message
     */
    public static AuthorityKey parse(String pem) {
        List<byte[]> blocks = Pem.decode(LABEL, pem);
        if (blocks.size() != 1) {
            throw new IllegalArgumentException("is not a file with one PEM private key");
        }
        try {
            KeyFactory keys = KeyFactory.getInstance(ALGORITHM);
            return new AuthorityKey(keys.generatePrivate(new PKCS8EncodedKeySpec(blocks.get(0))));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("does not contain an Ed25519 private key", e);
        }
    }

    public GrantToken sign(Grant grant) {
        GrantToken ipv4 = sign(GrantCodec.encode(grant));
        return Family.IPV6.among(grant.subnets()).isEmpty() ? ipv4 : sign(GrantCodec.appendIpv6(ipv4.bytes(), grant));
    }

    /** Signs the text that describes a rotation or a removal. Returns the signature as 128 hexadecimal digits. */
    public String approve(String statement) {
        return HexFormat.of().formatHex(sign(APPROVAL, statement.getBytes(StandardCharsets.US_ASCII)));
    }

    private GrantToken sign(byte[] body) {
        return GrantToken.of(body, sign(PURPOSE, body));
    }

    private byte[] sign(byte[] purpose, byte[] body) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initSign(key);
            signature.update(purpose);
            signature.update(body);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with this key", e);
        }
    }

    /** Returns a fixed text, so that the private key is never printed. */
    @Override
    public String toString() {
        return "authority key";
    }
}
