package io.gramme.cli.certificates;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Describes a certificate for display. */
public final class CertificateText {
    private CertificateText() {}

    /** The certificate's main fields, under stable names that programs may rely on. */
    public static Map<String, String> of(X509Certificate certificate) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("subject", certificate.getSubjectX500Principal().getName());
        fields.put("for", CertificateKind.of(certificate).label());
        fields.put("hosts", hosts(certificate));
        fields.put("issuer", certificate.getIssuerX500Principal().getName());
        fields.put("validFrom", certificate.getNotBefore().toInstant().toString());
        fields.put("validUntil", certificate.getNotAfter().toInstant().toString());
        fields.put("serial", certificate.getSerialNumber().toString(16));
        fields.put("sha256", fingerprint(certificate));
        return fields;
    }

    private static String hosts(X509Certificate certificate) {
        StringJoiner hosts = new StringJoiner(", ");
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            if (names != null) {
                // Each entry is a pair of type and value.
                names.forEach(name -> hosts.add(String.valueOf(name.get(1))));
            }
        } catch (CertificateParsingException e) {
            return "unreadable: " + e.getMessage();
        }
        return hosts.toString();
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
            return HexFormat.ofDelimiter(":").withUpperCase().formatHex(hash);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot compute the certificate's fingerprint", e);
        }
    }
}
