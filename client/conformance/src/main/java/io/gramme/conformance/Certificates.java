package io.gramme.conformance;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** The proxy's certificates, which all have the key {@code proxy.key}. */
record Certificates(Path directory) {
    Path authority() {
        return directory.resolve("ca.crt");
    }

    /** Returns a factory of sockets that present {@code NAME.crt}. */
    SSLSocketFactory sockets(String name) throws IOException {
        try (InputStream pem = Files.newInputStream(directory.resolve(name + ".crt"))) {
            Certificate[] chain = {CertificateFactory.getInstance("X.509").generateCertificate(pem)};
            String base64 = Files.readString(directory.resolve("proxy.key")).replaceAll("-----.*-----", "");
            PrivateKey key = KeyFactory.getInstance("EC")
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64)));
            char[] noPassword = {};
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, noPassword);
            store.setKeyEntry("proxy", key, noPassword, chain);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, noPassword);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), null, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot load the certificate " + name, e);
        }
    }
}
