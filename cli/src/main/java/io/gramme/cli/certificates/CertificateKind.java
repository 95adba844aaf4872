package io.gramme.cli.certificates;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/** The purpose of a certificate. */
public enum CertificateKind {
    AUTHORITY("authority", 3650),
    /** A server certificate that the node can also present as a client. */
    NODE("node", 365),
    CLIENT("client", 365);

    static final String SERVER_AUTH_OID = "1.3.6.1.5.5.7.3.1";

    private final String label;
    private final int defaultDays;

    CertificateKind(String label, int defaultDays) {
        this.label = label;
        this.defaultDays = defaultDays;
    }

    public String label() {
        return label;
    }

    /** The default validity period, in days. */
    public int defaultDays() {
        return defaultDays;
    }

    /** Determines the purpose of any certificate, including one from another CA. */
    public static CertificateKind of(X509Certificate certificate) {
        if (certificate.getBasicConstraints() >= 0) {
            return AUTHORITY;
        }
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(SERVER_AUTH_OID) ? NODE : CLIENT;
        } catch (CertificateParsingException e) {
            return CLIENT;
        }
    }
}
