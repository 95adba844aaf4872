package io.gramme.node.base.tls;

import io.gramme.common.pem.PemException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * A server's TLS identity: its certificate chain and private key.
 *
 * @param chain the server's own certificate first, each certificate followed by its issuer's
 */
public record Credentials(List<X509Certificate> chain, PrivateKey key) {
    private static final String SERVER_AUTH_OID = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_KEY_USAGE_OID = "2.5.29.37.0";
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    public Credentials {
        chain = List.copyOf(chain);
    }

    /**
     * Validates that a server can use this chain and key.
     *
     * @throws PemException if they do not match; the message describes the certificate file
     */
    public static Credentials of(List<X509Certificate> chain, PrivateKey key) throws PemException {
        X509Certificate leaf = chain.get(0);
        if (!matches(leaf, key)) {
            for (int i = 1; i < chain.size(); i++) {
                if (matches(chain.get(i), key)) {
                    throw new PemException(
                            "has its certificates in the wrong order: the certificate for the node's key is number "
                                    + (i + 1) + "; put it first, followed by its issuer's");
                }
            }
            throw new PemException("does not belong to the private key: it is the certificate of " + subjectName(leaf)
                    + ", which has a different key");
        }
        checkOrder(chain);
        checkKeyUsage(leaf);
        return new Credentials(chain, key);
    }

    /** Both TLS providers require that each certificate is followed by its issuer's, and that none is repeated. */
    private static void checkOrder(List<X509Certificate> chain) throws PemException {
        for (int i = 1; i < chain.size(); i++) {
            X509Certificate previous = chain.get(i - 1);
            String description = "certificate number " + (i + 1) + " (" + subjectName(chain.get(i)) + ")";
            if (chain.indexOf(chain.get(i)) < i) {
                throw new PemException("contains " + description + " twice; remove it");
            }
            if (isIssuer(chain.get(i), previous)) {
                continue;
            }
            for (X509Certificate later : chain.subList(i, chain.size())) {
                if (isIssuer(later, previous)) {
                    throw new PemException("has its certificates in the wrong order: the certificate of "
                            + subjectName(previous) + " must be followed by that of its issuer, " + subjectName(later));
                }
            }
            throw new PemException("contains " + description
                    + ", which is not part of the chain: the certificate before it" + " was issued by "
                    + previous.getIssuerX500Principal().getName() + "; remove it");
        }
    }

    private static boolean isIssuer(X509Certificate issuer, X509Certificate subject) {
        return issuer.getSubjectX500Principal().equals(subject.getIssuerX500Principal());
    }

    private static void checkKeyUsage(X509Certificate leaf) throws PemException {
        try {
            List<String> usages = leaf.getExtendedKeyUsage();
            if (usages != null && !usages.contains(SERVER_AUTH_OID) && !usages.contains(ANY_KEY_USAGE_OID)) {
                throw new PemException(
                        "is a client certificate (" + subjectName(leaf) + "); clients would reject it from a server");
            }
        } catch (CertificateParsingException e) {
            throw new PemException("is malformed: " + e.getMessage());
        }
    }

    /** Whether the certificate verifies a signature made with the key. */
    private static boolean matches(X509Certificate certificate, PrivateKey key) throws PemException {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        byte[] sample = "sample".getBytes(StandardCharsets.UTF_8);
        byte[] signed;
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(sample);
            signed = signature.sign();
        } catch (GeneralSecurityException signingError) {
            throw new PemException("has a private key that Java cannot sign with (" + signingError.getMessage()
                    + "): use RSA, or EC with the curve P-256 or P-384");
        }
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initVerify(certificate.getPublicKey());
            signature.update(sample);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** The certificate's subject, for messages. */
    public static String subjectName(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }

    /** The server's own certificate. */
    public X509Certificate leaf() {
        return chain.get(0);
    }

    /** Whether the certificate is valid for this host name or address (RFC 6125). */
    public boolean isValidFor(String host) {
        return names().stream().anyMatch(name -> matchesHost(name, host.toLowerCase(Locale.ROOT)));
    }

    /** The host names and addresses for which the certificate is valid. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> alternatives = leaf().getSubjectAlternativeNames();
            for (List<?> name : alternatives == null ? List.<List<?>>of() : alternatives) {
                if (name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS)) {
                    names.add(String.valueOf(name.get(1)).toLowerCase(Locale.ROOT));
                }
            }
        } catch (CertificateParsingException e) {
            return List.of();
        }
        return names;
    }

    private static boolean matchesHost(String name, String host) {
        if (name.startsWith("*.")) {
            int dot = host.indexOf('.');
            return dot > 0 && host.substring(dot).equals(name.substring(1));
        }
        return name.equals(host) || (host.indexOf(':') >= 0 && name.indexOf(':') >= 0 && sameAddress(name, host));
    }

    /** Compares two IPv6 literals, which have many spellings. No DNS lookup takes place. */
    private static boolean sameAddress(String first, String second) {
        try {
            return InetAddress.getByName(first).equals(InetAddress.getByName(second));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "Credentials[" + subjectName(leaf()) + "]";
    }
}
