package io.gramme.node.base.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A certificate authority for one test, which signs any request. */
public final class TestAuthority {
    private static final char[] NO_PASSWORD = new char[0];

    private final Issued identity;

    /** A certificate, its key and its issuers' certificates. */
    public record Issued(X509Certificate certificate, KeyPair keys, List<X509Certificate> issuers) {
        /** The certificate chain, in the format of {@code tls.cert}. */
        public String chain() {
            List<X509Certificate> all = new ArrayList<>(List.of(certificate));
            all.addAll(issuers);
            return pem(all.toArray());
        }

        /** The key as PKCS#8, as {@code tls.key} takes it. */
        public String key() {
            try {
                return pem(new JcaPKCS8Generator(keys.getPrivate(), null));
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Creates a root authority. */
    public TestAuthority(String name) {
        this.identity = new Request(name, null, 365).sign(null);
    }

    private TestAuthority(Issued identity) {
        this.identity = identity;
    }

    /** An authority whose certificate this one signs. */
    public TestAuthority intermediate(String name) {
        return intermediate(name, 365);
    }

    /** @param days the remaining validity; negative if the certificate has expired */
    public TestAuthority intermediate(String name, int days) {
        return new TestAuthority(new Request(name, null, days).sign(identity));
    }

    /** An authority whose certificate this one signs, and which becomes valid tomorrow. */
    public TestAuthority notYetValid(String name) {
        return new TestAuthority(new Request(name, null, 365).sign(identity, generateKeys("EC"), 1));
    }

    /** The authority's certificate, as {@code tls.clientCa} takes it. */
    public String certificate() {
        return pem(identity.certificate());
    }

    /** Issues a certificate for a server on this machine. */
    public Issued server(String... hosts) {
        return server(30, hosts);
    }

    /** @param days the remaining validity; negative if the certificate has expired */
    public Issued server(int days, String... hosts) {
        return new Request("node", KeyPurposeId.id_kp_serverAuth, days, hosts).sign(identity);
    }

    /** Issues a certificate for a client with this name. */
    public Issued client(String name, int days) {
        return new Request(name, KeyPurposeId.id_kp_clientAuth, days).sign(identity);
    }

    /** Returns the TLS context of a client that trusts this authority. */
    public SSLContext clientContext(@Nullable Issued client) {
        try {
            KeyStore trusted = emptyKeyStore();
            trusted.setCertificateEntry("ca", identity.certificate());
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            KeyManager[] keyManagers = null;
            if (client != null) {
                keyManagers = new KeyManager[] {new FixedCertificate(client)};
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keyManagers, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Presents its certificate even to a server that names other authorities. */
    private static final class FixedCertificate extends X509ExtendedKeyManager {
        private static final String ALIAS = "me";

        private final Issued issued;

        FixedCertificate(Issued issued) {
            this.issued = issued;
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
            return ALIAS;
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[0];
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return ALIAS;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {issued.certificate()};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return issued.keys().getPrivate();
        }
    }

    private static KeyStore emptyKeyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        return store;
    }

    /** Generates a key pair of the given type, RSA or EC. */
    public static KeyPair generateKeys(String algorithm) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(algorithm.equals("EC") ? 256 : 2048);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A certificate request. One without a purpose yields another authority. */
    private record Request(String name, @Nullable KeyPurposeId purpose, int days, String... hosts) {
        Issued sign(@Nullable Issued issuer) {
            return sign(issuer, generateKeys("EC"));
        }

        Issued sign(@Nullable Issued issuer, KeyPair keys) {
            return sign(issuer, keys, -40);
        }

        Issued sign(@Nullable Issued issuer, KeyPair keys, int notBeforeDays) {
            X500Principal subject = new X500Principal("CN=" + name);
            Instant notAfter = Instant.now().plus(Duration.ofDays(days));
            Instant notBefore = Instant.now().plus(Duration.ofDays(notBeforeDays));
            JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    issuer == null ? subject : issuer.certificate().getSubjectX500Principal(),
                    BigInteger.valueOf(System.nanoTime()),
                    Date.from(notBefore),
                    Date.from(notAfter),
                    subject,
                    keys.getPublic());
            try {
                builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(purpose == null));
                if (purpose != null) {
                    builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
                }
                if (hosts.length > 0) {
                    builder.addExtension(Extension.subjectAlternativeName, false, subjectAltNames(hosts));
                }
                X509Certificate certificate = new JcaX509CertificateConverter()
                        .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA")
                                .build((issuer == null ? keys : issuer.keys()).getPrivate())));
                List<X509Certificate> issuers = new ArrayList<>();
                if (issuer != null) {
                    issuers.add(issuer.certificate());
                    issuers.addAll(issuer.issuers());
                }
                return new Issued(certificate, keys, issuers);
            } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
                throw new IllegalStateException(e);
            }
        }

        private static GeneralNames subjectAltNames(String... hosts) {
            return new GeneralNames(java.util.Arrays.stream(hosts)
                    .map(host -> new GeneralName(
                            host.matches("[0-9.]+|.*:.*") ? GeneralName.iPAddress : GeneralName.dNSName, host))
                    .toArray(GeneralName[]::new));
        }
    }

    /** Issues a server certificate for the given keys. */
    public Issued server(KeyPair keys, String... hosts) {
        return new Request("node", KeyPurposeId.id_kp_serverAuth, 30, hosts).sign(identity, keys);
    }

    /** Encodes certificates, keys or other Bouncy Castle objects as PEM blocks. */
    public static String pem(Object... parts) {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            for (Object part : parts) {
                writer.writeObject(part);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return text.toString();
    }
}
