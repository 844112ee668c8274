package io.onlink.feature.kubernetes;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The credentials that the kubelet gives a pod. It replaces them while the pod runs, so each call reads them again. */
public record ServiceAccount(Path directory) {
    public static final ServiceAccount POD =
            new ServiceAccount(Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));

    String token() throws IOException {
        return Files.readString(directory.resolve("token")).strip();
    }

    String namespace() throws IOException {
        return Files.readString(directory.resolve("namespace")).strip();
    }

    /** The certificates of the cluster's authority, in PEM. */
    byte[] authority() throws IOException {
        return Files.readAllBytes(directory.resolve("ca.crt"));
    }

    /** Tells clusters apart: the first 32 bits of the SHA-256 of the authority's certificates. 0 if they cannot be read. */
    public int cluster() {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(authority()))
                    .getInt();
        } catch (IOException | GeneralSecurityException e) {
            return 0;
        }
    }

    /** TLS that trusts only these certificates. */
    static SSLContext trusting(byte[] pem) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate one :
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem))) {
            store.setCertificateEntry(Integer.toString(store.size()), one);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return tls;
    }
}
