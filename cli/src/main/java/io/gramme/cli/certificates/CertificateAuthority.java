package io.gramme.cli.certificates;

import java.math.BigInteger;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.jspecify.annotations.Nullable;

/** A certificate authority (CA) for one cluster's nodes and clients. No certificate that it issues outlasts it. */
public final class CertificateAuthority {
    private static final int SERIAL_BITS = 127;
    private static final int SUFFIX_BYTES = 3;
    /** Strict parsers reject longer names. Truncation is safe: hosts are matched against alternative names only. */
    private static final int MAX_COMMON_NAME_LENGTH = 64;
    /** Certificates are backdated, because other machines' clocks may be behind. */
    private static final Duration BACKDATE = Duration.ofDays(1);

    private static final SecureRandom RANDOM = new SecureRandom();

    private final IssuedCertificate root;
    private final Instant now;

    /**
     * Opens an existing CA.
     *
     * @param now the time from which the validity of issued certificates is computed
     */
    public CertificateAuthority(IssuedCertificate root, Instant now) {
        this.root = root;
        this.now = now;
    }

    /** The subject of a certificate. */
    private record Subject(
            X500Name name, CertificateKind kind, @Nullable GeneralNames hosts, PublicKey key) {}

    /**
     * Creates a self-signed CA.
     *
     * @param name the display name; a random suffix distinguishes CAs with the same name
     */
    public static CertificateAuthority create(String name, int days, Instant now) {
        byte[] suffix = new byte[SUFFIX_BYTES];
        RANDOM.nextBytes(suffix);
        KeyPair pair = Keys.generate();
        String uniqueName = name + " " + HexFormat.of().formatHex(suffix);
        Subject subject = new Subject(distinguishedName(uniqueName), CertificateKind.AUTHORITY, null, pair.getPublic());
        X509Certificate certificate = sign(subject, null, pair.getPrivate(), days, now);
        return new CertificateAuthority(new IssuedCertificate(certificate, pair.getPrivate()), now);
    }

    public IssuedCertificate root() {
        return root;
    }

    /**
     * Issues a certificate with a new key.
     *
     * @param names a node's host names and addresses, or a client's name
     * @throws IllegalArgumentException if a host is invalid
     */
    public IssuedCertificate issue(CertificateKind kind, List<String> names, int days) {
        GeneralNames hosts = kind == CertificateKind.NODE ? Extensions.hosts(names) : null;
        return issue(distinguishedName(names.get(0)), kind, hosts, days);
    }

    private IssuedCertificate issue(X500Name name, CertificateKind kind, @Nullable GeneralNames hosts, int days) {
        KeyPair pair = Keys.generate();
        Subject subject = new Subject(name, kind, hosts, pair.getPublic());
        return new IssuedCertificate(sign(subject, root.certificate(), root.key(), days, now), pair.getPrivate());
    }

    /** Reissues a certificate, which may be the CA's own, with a new validity period and the same key. */
    public X509Certificate renew(X509Certificate previous, int days) {
        Subject subject = new Subject(
                subjectName(previous),
                CertificateKind.of(previous),
                Extensions.hosts(previous),
                previous.getPublicKey());
        X509Certificate issuer = previous.equals(root.certificate()) ? null : root.certificate();
        return sign(subject, issuer, root.key(), days, now);
    }

    /** Reissues a certificate with a new validity period and a new key. */
    public IssuedCertificate renewWithNewKey(X509Certificate previous, int days) {
        return issue(subjectName(previous), CertificateKind.of(previous), Extensions.hosts(previous), days);
    }

    /** The number of days for which a certificate was issued, without the time by which it was backdated. */
    public static int validityDays(X509Certificate certificate) {
        Duration validity = Duration.between(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
        return (int) Math.max(1, validity.minus(BACKDATE).toDays());
    }

    /** @param issuer {@code null} for a self-signed certificate */
    private static X509Certificate sign(
            Subject subject, @Nullable X509Certificate issuer, PrivateKey signingKey, int days, Instant now) {
        Instant notAfter = now.plus(Duration.ofDays(days));
        if (issuer != null && notAfter.isAfter(issuer.getNotAfter().toInstant())) {
            // Clients reject the certificate once its CA has expired, and a node can warn only of dates that it sees.
            notAfter = issuer.getNotAfter().toInstant();
        }
        X509v3CertificateBuilder builder = new X509v3CertificateBuilder(
                issuer == null ? subject.name() : subjectName(issuer),
                // The serial number is positive and has a fixed length.
                new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS - 1),
                Date.from(now.minus(BACKDATE)),
                Date.from(notAfter),
                subject.name(),
                SubjectPublicKeyInfo.getInstance(subject.key().getEncoded()));
        Extensions.add(builder, subject.kind(), subject.key());
        if (subject.hosts() != null) {
            Extensions.addHosts(builder, subject.hosts());
        }
        if (issuer != null) {
            Extensions.addIssuer(builder, issuer);
        }
        return Signing.sign(builder, signingKey);
    }

    private static X500Name subjectName(X509Certificate certificate) {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    private static X500Name distinguishedName(String name) {
        String commonName = name.length() > MAX_COMMON_NAME_LENGTH ? name.substring(0, MAX_COMMON_NAME_LENGTH) : name;
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.CN, commonName)
                .build();
    }
}
