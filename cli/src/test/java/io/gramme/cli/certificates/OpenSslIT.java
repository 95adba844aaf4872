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
                dir.resolve("ca.crt"), Pem.text(authority.root().certificate()));
        IssuedCertificate node = authority.issue(Kind.NODE, HOSTS, 365);
        IssuedCertificate client = authority.issue(Kind.CLIENT, List.of("alice"), 365);
        Path server = Files.writeString(dir.resolve("n.crt"), Pem.text(node.certificate()));
        Path user = Files.writeString(dir.resolve("c.crt"), Pem.text(client.certificate()));
        String[] verify = {"verify", "-x509_strict", "-CAfile", ca.toString(), "-purpose"};
        assertThat(openssl(verify, "sslserver", "-verify_ip", "10.0.0.1", server.toString()))
                .endsWith(": OK\n");
        assertThat(openssl(verify, "sslserver", "-verify_hostname", "x.shop.example", server.toString()))
                .endsWith(": OK\n");
        assertThat(openssl(verify, "sslclient", user.toString())).endsWith(": OK\n");
        assertThat(openssl(verify, "sslserver", user.toString())).containsPattern("uns[a-z]+ certificate purpose");
        assertThat(openssl(verify, "sslserver", "-verify_ip", "10.0.0.2", server.toString()))
                .contains("IP address mismatch");
        Path key = Files.writeString(dir.resolve("n.key"), Pem.text(node.key()));
        assertThat(openssl(new String[] {"pkey"}, "-in", key.toString(), "-noout", "-check"))
                .contains("valid");
    }

    private static String openssl(String[] first, String... rest) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("/usr/bin/openssl"));
        command.addAll(Arrays.asList(first));
        command.addAll(Arrays.asList(rest));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }
}
