package io.gramme.cli.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.pem.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** OpenSSL, where it is installed, accepts issued certificates. */
class OpenSslIT {
    private static final Instant NOW = Instant.now();
    private static final List<String> HOSTS = List.of("db1.shop.example", "10.0.0.1", "fd00::1", "*.shop.example");

    private final CertificateAuthority authority = CertificateAuthority.create("Gramme shop", 3650, NOW);

    @TempDir
    Path dir;

    @Test
    void certificatesPassStrictVerification() throws IOException, InterruptedException {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "no openssl here");
        Path ca = Files.writeString(
                dir.resolve("ca.crt"), Pem.format(authority.root().certificate()));
        IssuedCertificate node = authority.issue(CertificateKind.NODE, HOSTS, 365);
        IssuedCertificate client = authority.issue(CertificateKind.CLIENT, List.of("alice"), 365);
        Path serverCert = Files.writeString(dir.resolve("n.crt"), Pem.format(node.certificate()));
        Path clientCert = Files.writeString(dir.resolve("c.crt"), Pem.format(client.certificate()));
        String[] verifyArgs = {"verify", "-x509_strict", "-CAfile", ca.toString(), "-purpose"};
        assertThat(openssl(verifyArgs, "sslserver", "-verify_ip", "10.0.0.1", serverCert.toString()))
                .endsWith(": OK\n");
        assertThat(openssl(verifyArgs, "sslserver", "-verify_hostname", "x.shop.example", serverCert.toString()))
                .endsWith(": OK\n");
        assertThat(openssl(verifyArgs, "sslclient", clientCert.toString())).endsWith(": OK\n");
        assertThat(openssl(verifyArgs, "sslserver", clientCert.toString()))
                .containsPattern("uns[a-z]+ certificate purpose");
        assertThat(openssl(verifyArgs, "sslserver", "-verify_ip", "10.0.0.2", serverCert.toString()))
                .contains("IP address mismatch");
        Path key = Files.writeString(dir.resolve("n.key"), Pem.format(node.key()));
        assertThat(openssl(new String[] {"pkey"}, "-in", key.toString(), "-noout", "-check"))
                .contains("valid");
    }

    private static String openssl(String[] leadingArgs, String... extraArgs) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("/usr/bin/openssl"));
        command.addAll(Arrays.asList(leadingArgs));
        command.addAll(Arrays.asList(extraArgs));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }
}
