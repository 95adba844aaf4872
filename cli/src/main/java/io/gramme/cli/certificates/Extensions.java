package io.gramme.cli.certificates;

import io.gramme.common.names.DnsCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.IDN;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.jspecify.annotations.Nullable;

/** Builds the X.509 extensions that RFC 5280 requires and strict verifiers (Python, Go, browsers) check. */
final class Extensions {
    private static final KeyPurposeId[] SERVER_AND_CLIENT = {
        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
    };

    private static final Pattern IPV4 = Pattern.compile("((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}");

    private Extensions() {}

    /** Adds the key usages and the subject key identifier. */
    static void add(X509v3CertificateBuilder builder, CertificateKind kind, PublicKey key) {
        if (kind == CertificateKind.AUTHORITY) {
            // Path length 0: the CA cannot sign intermediate CAs.
            add(builder, Extension.basicConstraints, true, new BasicConstraints(0));
            add(builder, Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        } else {
            add(builder, Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            add(
                    builder,
                    Extension.extendedKeyUsage,
                    false,
                    kind == CertificateKind.NODE
                            ? new ExtendedKeyUsage(SERVER_AND_CLIENT)
                            : new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth));
        }
        add(builder, Extension.subjectKeyIdentifier, false, utils().createSubjectKeyIdentifier(key));
    }

    static void addHosts(X509v3CertificateBuilder builder, GeneralNames hosts) {
        add(builder, Extension.subjectAlternativeName, false, hosts);
    }

    /** Identifies the issuer by key only. With its serial number, renewing the CA would invalidate all certificates. */
    static void addIssuer(X509v3CertificateBuilder builder, X509Certificate issuer) {
        byte[] extension = issuer.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        byte[] keyId = extension == null
                ? utils().createSubjectKeyIdentifier(issuer.getPublicKey()).getKeyIdentifier()
                : SubjectKeyIdentifier.getInstance(parseExtension(extension)).getKeyIdentifier();
        add(builder, Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId));
    }

    private static void add(
            X509v3CertificateBuilder builder, ASN1ObjectIdentifier oid, boolean critical, ASN1Encodable value) {
        try {
            builder.addExtension(oid, critical, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Converts host names and addresses to subject alternative names. */
    static GeneralNames hosts(List<String> hosts) {
        return new GeneralNames(hosts.stream().map(Extensions::host).toArray(GeneralName[]::new));
    }

    /** A certificate's subject alternative names, or {@code null} if it has none. */
    static @Nullable GeneralNames hosts(X509Certificate certificate) {
        byte[] value = certificate.getExtensionValue(Extension.subjectAlternativeName.getId());
        return value == null ? null : GeneralNames.getInstance(parseExtension(value));
    }

    private static GeneralName host(String host) {
        if (!DnsCache.isIpLiteral(host)) {
            return new GeneralName(GeneralName.dNSName, IDN.toASCII(host));
        }
        if (host.indexOf(':') < 0 && !IPV4.matcher(host).matches()) {
            throw new IllegalArgumentException("\"" + host + "\" is not a valid IP address");
        }
        try {
            // An IP literal is parsed without a DNS lookup.
            byte[] bytes = InetAddress.getByName(host.replaceFirst("%.*", "")).getAddress();
            return new GeneralName(GeneralName.iPAddress, new DEROctetString(bytes));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("\"" + host + "\" is not a valid IP address", e);
        }
    }

    private static ASN1Encodable parseExtension(byte[] value) {
        try {
            return JcaX509ExtensionUtils.parseExtensionValue(value);
        } catch (IOException e) {
            throw new UncheckedIOException("a certificate's extension cannot be read", e);
        }
    }

    private static JcaX509ExtensionUtils utils() {
        try {
            return new JcaX509ExtensionUtils();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-1, which key identifiers require, is not available", e);
        }
    }
}
