package io.gramme.cli.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates that others believe: the JDK's own path validation and, where it is installed, OpenSSL at its strictest. */
class CertificateAuthorityIT {
    private static final Instant NOW = Instant.now();
    private static final List<String> HOSTS = List.of("db1.shop.example", "10.0.0.1", "fd00::1", "*.shop.example");

    private final CertificateAuthority authority = CertificateAuthority.make("Gramme shop", 3650, NOW);

    @TempDir
    Path folder;

    @Test
    void theJdkFindsTheWayToTheAuthority() throws GeneralSecurityException {
        for (Kind kind : List.of(Kind.NODE, Kind.CLIENT)) {
            IssuedCertificate issued = authority.issue(kind, HOSTS, 365);
            validate(issued.certificate(), authority.own().certificate());
            assertThat(Kind.of(issued.certificate())).isEqualTo(kind);
        }
        assertThat(Kind.of(authority.own().certificate())).isEqualTo(Kind.AUTHORITY);
        CertificateAuthority another = CertificateAuthority.make("Gramme shop", 3650, NOW);
        X509Certificate foreign = another.issue(Kind.NODE, HOSTS, 365).certificate();
        assertThatThrownBy(() -> validate(foreign, authority.own().certificate()))
                .isInstanceOf(GeneralSecurityException.class);
    }

    private static void validate(X509Certificate certificate, X509Certificate by) throws GeneralSecurityException {
        PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(by, null)));
        parameters.setRevocationEnabled(false);
        parameters.setDate(Date.from(NOW.plus(30, ChronoUnit.DAYS)));
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)), parameters);
    }

    @Test
    void aNodesCertificateNamesItsHosts() throws GeneralSecurityException {
        X509Certificate certificate = authority.issue(Kind.NODE, HOSTS, 365).certificate();
        assertThat(certificate.getSubjectAlternativeNames())
                .extracting(name -> String.valueOf(name.get(1)))
                .containsExactly("db1.shop.example", "10.0.0.1", "fd00:0:0:0:0:0:0:1", "*.shop.example");
        assertThat(certificate.getNotAfter()).isBetween(date(364), date(366));
        // A machine whose clock is some hours behind takes it too.
        assertThat(certificate.getNotBefore()).isBefore(Date.from(NOW.minus(12, ChronoUnit.HOURS)));
        assertThatThrownBy(() -> authority.issue(Kind.NODE, List.of("10.0.0.300"), 365))
                .hasMessageContaining("10.0.0.300");
    }

    private static Date date(int days) {
        return Date.from(NOW.plus(days, ChronoUnit.DAYS));
    }

    @Test
    void whatAnAuthoritySignedStaysGoodWhenItIsRenewed() throws GeneralSecurityException {
        IssuedCertificate node = authority.issue(Kind.NODE, HOSTS, 365);
        CertificateAuthority later = new CertificateAuthority(authority.own(), NOW.plus(20, ChronoUnit.DAYS));
        X509Certificate renewed = later.renew(authority.own().certificate(), 3650);
        assertThat(renewed.getNotAfter()).isAfter(authority.own().certificate().getNotAfter());
        validate(node.certificate(), renewed);

        X509Certificate sameKey = later.renew(node.certificate(), 700);
        validate(sameKey, authority.own().certificate());
        assertThat(sameKey.getPublicKey()).isEqualTo(node.certificate().getPublicKey());
        assertThat(sameKey.getSubjectAlternativeNames())
                .hasToString(node.certificate().getSubjectAlternativeNames().toString());
        assertThat(sameKey.getNotAfter()).isAfter(node.certificate().getNotAfter());
        assertThat(later.renewWithNewKey(node.certificate(), 700).certificate().getPublicKey())
                .isNotEqualTo(node.certificate().getPublicKey());
    }

    @Test
    void aKeyIsItsNumber() throws GeneralSecurityException {
        for (int i = 0; i < 300; i++) {
            // One number in 256 is shorter than the others.
            PrivateKey key = Keys.make().getPrivate();
            assertThat(Keys.ofNumber(Keys.number(key))).isEqualTo(key);
        }
    }

    @Test
    void openSslAtItsStrictestFindsNothingWrong() throws IOException, InterruptedException {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "no openssl here");
        Path ca = Files.writeString(
                folder.resolve("ca.crt"), Pem.text(authority.own().certificate()));
        IssuedCertificate node = authority.issue(Kind.NODE, HOSTS, 365);
        IssuedCertificate client = authority.issue(Kind.CLIENT, List.of("alice"), 365);
        Path server = Files.writeString(folder.resolve("n.crt"), Pem.text(node.certificate()));
        Path user = Files.writeString(folder.resolve("c.crt"), Pem.text(client.certificate()));
        String[] verify = {"verify", "-x509_strict", "-CAfile", ca.toString(), "-purpose"};
        assertThat(openssl(verify, "sslserver", "-verify_ip", "10.0.0.1", server.toString()))
                .endsWith(": OK\n");
        assertThat(openssl(verify, "sslserver", "-verify_hostname", "x.shop.example", server.toString()))
                .endsWith(": OK\n");
        assertThat(openssl(verify, "sslclient", user.toString())).endsWith(": OK\n");
        assertThat(openssl(verify, "sslserver", user.toString())).containsPattern("uns[a-z]+ certificate purpose");
        assertThat(openssl(verify, "sslserver", "-verify_ip", "10.0.0.2", server.toString()))
                .contains("IP address mismatch");
        Path key = Files.writeString(folder.resolve("n.key"), Pem.text(node.key()));
        assertThat(openssl(new String[] {"pkey"}, "-in", key.toString(), "-noout", "-check"))
                .contains("valid");
    }

    private static String openssl(String[] first, String... rest) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("/usr/bin/openssl"));
        command.addAll(Arrays.asList(first));
        command.addAll(Arrays.asList(rest));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }
}
