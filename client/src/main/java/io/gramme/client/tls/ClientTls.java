package io.gramme.client.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A client's trusted certificate authorities (CAs) and its own certificate. Immutable; files are read on creation.
 *
 * @param trust {@code null} for the JVM's default trust store
 * @param keys {@code null} to present no client certificate
 */
public record ClientTls(
        @Nullable TrustManagerFactory trust, @Nullable KeyManagerFactory keys) {
    /** The JVM's default trust store, without a client certificate. */
    public static final ClientTls USUAL = new ClientTls(null, null);

    private static final char[] NO_PASSWORD = {};

    /** Returns a copy that trusts only the CAs in the given PEM file. */
    public ClientTls trusting(Path authorities) throws IOException {
        PemFile file = PemFile.read(authorities);
        List<X509Certificate> certificates = file.certificates();
        try {
            KeyStore store = empty();
            for (X509Certificate certificate : certificates) {
                store.setCertificateEntry("a" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return new ClientTls(factory, keys);
        } catch (GeneralSecurityException e) {
            throw new IOException(file.name() + " cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Returns a copy that presents a client certificate.
     *
     * @param certificate a PEM file with the certificate, followed by any intermediate certificates
     * @param key a PEM file with the private key; may be the same file
     */
    public ClientTls showing(Path certificate, Path key) throws IOException {
        List<X509Certificate> chain = PemFile.read(certificate).certificates();
        PrivateKey privateKey = PemFile.read(key).key();
        try {
            if (!isKeyPair(chain.get(0).getPublicKey(), privateKey)) {
                throw new IOException(key + " is not the key of " + certificate);
            }
            KeyStore store = empty();
            store.setKeyEntry("own", privateKey, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASSWORD);
            return new ClientTls(trust, factory);
        } catch (GeneralSecurityException e) {
            throw new IOException(certificate + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static boolean isKeyPair(PublicKey publicKey, PrivateKey privateKey) throws GeneralSecurityException {
        String algorithm = switch (privateKey.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> privateKey.getAlgorithm();
        };
        if (!publicKey.getAlgorithm().equals(privateKey.getAlgorithm())) {
            return false;
        }
        byte[] message = {1, 2, 3};
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(privateKey);
        signature.update(message);
        byte[] signatureBytes = signature.sign();
        signature.initVerify(publicKey);
        signature.update(message);
        return signature.verify(signatureBytes);
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    /** Creates an {@link SSLContext} for the JDK's sockets and clients. */
    public SSLContext context() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                keys == null ? null : keys.getKeyManagers(), trust == null ? null : trust.getTrustManagers(), null);
        return context;
    }
}
