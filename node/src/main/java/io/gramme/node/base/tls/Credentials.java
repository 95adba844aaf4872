package io.gramme.node.base.tls;

import io.gramme.common.pem.PemFault;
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
    private static final String FOR_SERVERS = "1.3.6.1.5.5.7.3.1";
    private static final String FOR_ANYTHING = "2.5.29.37.0";
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    public Credentials {
        chain = List.copyOf(chain);
    }

    /**
     * Validates that a server can use this chain and key.
     *
     * @throws PemFault if they do not match; the message describes the certificate file
     */
    public static Credentials of(List<X509Certificate> chain, PrivateKey key) throws PemFault {
        X509Certificate leaf = chain.get(0);
        if (!matches(leaf, key)) {
            for (int at = 1; at < chain.size(); at++) {
                if (matches(chain.get(at), key)) {
                    throw new PemFault(
                            "has its certificates in the wrong order: the certificate for the node's key is number "
                                    + (at + 1) + "; put it first, followed by its issuer's");
                }
            }
            throw new PemFault("does not belong to the private key: it is the certificate of " + name(leaf)
                    + ", which has a different key");
        }
        checkOrder(chain);
        checkUse(leaf);
        return new Credentials(chain, key);
    }

    /** Both TLS providers require that each certificate is followed by its issuer's, and that none is repeated. */
    private static void checkOrder(List<X509Certificate> chain) throws PemFault {
        for (int at = 1; at < chain.size(); at++) {
            X509Certificate below = chain.get(at - 1);
            String described = "certificate number " + (at + 1) + " (" + name(chain.get(at)) + ")";
            if (chain.indexOf(chain.get(at)) < at) {
                throw new PemFault("contains " + described + " twice; remove it");
            }
            if (isIssuer(chain.get(at), below)) {
                continue;
            }
            for (X509Certificate later : chain.subList(at, chain.size())) {
                if (isIssuer(later, below)) {
                    throw new PemFault("has its certificates in the wrong order: the certificate of " + name(below)
                            + " must be followed by that of its issuer, " + name(later));
                }
            }
            throw new PemFault("contains " + described + ", which is not part of the chain: the certificate before it"
                    + " was issued by " + below.getIssuerX500Principal().getName() + "; remove it");
        }
    }

    private static boolean isIssuer(X509Certificate issuer, X509Certificate of) {
        return issuer.getSubjectX500Principal().equals(of.getIssuerX500Principal());
    }

    private static void checkUse(X509Certificate leaf) throws PemFault {
        try {
            List<String> uses = leaf.getExtendedKeyUsage();
            if (uses != null && !uses.contains(FOR_SERVERS) && !uses.contains(FOR_ANYTHING)) {
                throw new PemFault(
                        "is a client certificate (" + name(leaf) + "); clients would reject it from a server");
            }
        } catch (CertificateParsingException broken) {
            throw new PemFault("is malformed: " + broken.getMessage());
        }
    }

    /** Whether the certificate verifies a signature made with the key. */
    private static boolean matches(X509Certificate certificate, PrivateKey key) throws PemFault {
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
        } catch (GeneralSecurityException unknown) {
            throw new PemFault("has a private key that Java cannot sign with (" + unknown.getMessage()
                    + "): use RSA, or EC with the curve P-256 or P-384");
        }
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initVerify(certificate.getPublicKey());
            signature.update(sample);
            return signature.verify(signed);
        } catch (GeneralSecurityException anotherKind) {
            return false;
        }
    }

    /** The certificate's subject, for messages. */
    public static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }

    /** The server's own certificate. */
    public X509Certificate leaf() {
        return chain.get(0);
    }

    /** Whether the certificate is valid for this host name or address (RFC 6125). */
    public boolean isFor(String host) {
        return names().stream().anyMatch(name -> covers(name, host.toLowerCase(Locale.ROOT)));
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
        } catch (CertificateParsingException broken) {
            return List.of();
        }
        return names;
    }

    private static boolean covers(String name, String host) {
        if (name.startsWith("*.")) {
            int dot = host.indexOf('.');
            return dot > 0 && host.substring(dot).equals(name.substring(1));
        }
        return name.equals(host) || (host.indexOf(':') >= 0 && name.indexOf(':') >= 0 && sameAddress(name, host));
    }

    /** Compares two IPv6 literals, which have many spellings. No DNS lookup takes place. */
    private static boolean sameAddress(String one, String other) {
        try {
            return InetAddress.getByName(one).equals(InetAddress.getByName(other));
        } catch (UnknownHostException malformed) {
            return false;
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "Credentials[" + name(leaf()) + "]";
    }
}
