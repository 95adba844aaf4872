package io.gramme.cli.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Issued certificates pass the JDK's path validation. */
@Tag("full")
class CertificateAuthorityTest {
    private static final Instant NOW = Instant.now();
    private static final List<String> HOSTS = List.of("db1.shop.example", "10.0.0.1", "fd00::1", "*.shop.example");

    private final CertificateAuthority authority = CertificateAuthority.create("Gramme shop", 3650, NOW);

    @Test
    void theJdkValidatesThePathToTheAuthority() throws GeneralSecurityException {
        for (CertificateKind kind : List.of(CertificateKind.NODE, CertificateKind.CLIENT)) {
            IssuedCertificate issued = authority.issue(kind, HOSTS, 365);
            validate(issued.certificate(), authority.root().certificate());
            assertThat(CertificateKind.of(issued.certificate())).isEqualTo(kind);
        }
        assertThat(CertificateKind.of(authority.root().certificate())).isEqualTo(CertificateKind.AUTHORITY);
        CertificateAuthority otherAuthority = CertificateAuthority.create("Gramme shop", 3650, NOW);
        X509Certificate foreign =
                otherAuthority.issue(CertificateKind.NODE, HOSTS, 365).certificate();
        assertThatThrownBy(() -> validate(foreign, authority.root().certificate()))
                .isInstanceOf(GeneralSecurityException.class);
    }

    private static void validate(X509Certificate certificate, X509Certificate issuer) throws GeneralSecurityException {
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(issuer, null)));
        parameters.setRevocationEnabled(false);
        parameters.setDate(Date.from(NOW.plus(30, ChronoUnit.DAYS)));
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)), parameters);
    }

    @Test
    void aNodesCertificateNamesItsHosts() throws GeneralSecurityException {
        X509Certificate certificate =
                authority.issue(CertificateKind.NODE, HOSTS, 365).certificate();
        assertThat(certificate.getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactly("db1.shop.example", "10.0.0.1", "fd00:0:0:0:0:0:0:1", "*.shop.example");
        assertThat(certificate.getNotAfter()).isBetween(daysFromNow(364), daysFromNow(366));
        // A machine whose clock is a few hours behind also accepts it.
        assertThat(certificate.getNotBefore()).isBefore(Date.from(NOW.minus(12, ChronoUnit.HOURS)));
        assertThatThrownBy(() -> authority.issue(CertificateKind.NODE, List.of("10.0.0.300"), 365))
                .hasMessageContaining("10.0.0.300");
    }

    private static Date daysFromNow(int days) {
        return Date.from(NOW.plus(days, ChronoUnit.DAYS));
    }

    @Test
    void issuedCertificatesStayValidAfterTheCaIsRenewed() throws GeneralSecurityException {
        IssuedCertificate node = authority.issue(CertificateKind.NODE, HOSTS, 365);
        CertificateAuthority laterAuthority = new CertificateAuthority(authority.root(), NOW.plus(20, ChronoUnit.DAYS));
        X509Certificate renewed = laterAuthority.renew(authority.root().certificate(), 3650);
        assertThat(renewed.getNotAfter()).isAfter(authority.root().certificate().getNotAfter());
        validate(node.certificate(), renewed);

        X509Certificate sameKey = laterAuthority.renew(node.certificate(), 700);
        validate(sameKey, authority.root().certificate());
        assertThat(sameKey.getPublicKey()).isEqualTo(node.certificate().getPublicKey());
        assertThat(sameKey.getSubjectAlternativeNames())
                .hasToString(node.certificate().getSubjectAlternativeNames().toString());
        assertThat(sameKey.getNotAfter()).isAfter(node.certificate().getNotAfter());
        assertThat(laterAuthority
                        .renewWithNewKey(node.certificate(), 700)
                        .certificate()
                        .getPublicKey())
                .isNotEqualTo(node.certificate().getPublicKey());
    }

    @Test
    void aPrivateKeyRoundTripsThroughItsScalar() throws GeneralSecurityException {
        for (int i = 0; i < 300; i++) {
            // One scalar in 256 is shorter than the others.
            PrivateKey key = Keys.generate().getPrivate();
            assertThat(Keys.ofScalar(Keys.scalar(key))).isEqualTo(key);
        }
    }
}
