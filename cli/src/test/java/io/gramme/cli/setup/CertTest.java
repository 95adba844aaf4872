package io.gramme.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.Gramme;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.tls.PemFile;
import io.gramme.common.pem.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code gramme cert}, which contacts no node. */
@Tag("full")
class CertTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @TempDir
    Path tempDir;

    private String run(String... args) {
        return run(0, args);
    }

    private String run(int exitCode, String... args) {
        out.reset();
        PrintStream console = new PrintStream(out, true, StandardCharsets.UTF_8);
        assertThat(Gramme.commandLine(new CliContext(console, console)).execute(args))
                .isEqualTo(exitCode);
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aNodeCertificateHasTheHostNamesThatClientsUse() {
        String dir = tempDir.toString();
        run("cert", "authority", "--dir", dir);
        run("cert", "node", "n1", "localhost", "127.0.0.1", "--dir", dir, "--to", dir);

        assertThat(run("cert", "show", tempDir.resolve("n1.crt").toString()))
                .contains("hosts: n1, localhost, 127.0.0.1\n");
    }

    private Instant expiry(String file) throws IOException {
        return PemFile.read(tempDir.resolve(file))
                .certificates()
                .get(0)
                .getNotAfter()
                .toInstant();
    }

    @Test
    void aCertificateExpiresWithItsCaAndTheCommandReportsIt() throws IOException {
        String dir = tempDir.toString();
        run("cert", "authority", "--dir", dir, "--days", "2");

        assertThat(run("cert", "node", "n1", "--dir", dir, "--to", dir, "-q")).contains("the CA expires", "--days 365");
        assertThat(expiry("n1.crt")).isEqualTo(expiry("ca.crt"));
        assertThat(run("cert", "renew", dir + "/n1.crt", "--dir", dir, "--days", "9"))
                .contains("the CA expires");
        assertThat(expiry("n1.crt")).isEqualTo(expiry("ca.crt"));

        assertThat(run("cert", "renew", dir + "/ca.crt", "--dir", dir, "--days", "90"))
                .doesNotContain("the CA expires");
        assertThat(run("cert", "renew", dir + "/n1.crt", "--dir", dir, "--days", "9"))
                .doesNotContain("the CA expires");
    }

    @Test
    void aRenewalKeepsTheValidityPeriod() throws IOException {
        String dir = tempDir.toString();
        run("cert", "authority", "--dir", dir, "--days", "30");
        Instant originalExpiry = expiry("ca.crt");
        run("cert", "renew", dir + "/ca.crt", "--dir", dir);
        assertThat(Duration.between(originalExpiry, expiry("ca.crt")).toHours()).isZero();
    }

    @Test
    void aRenewalKeepsTheRestOfTheFile() throws IOException {
        String dir = tempDir.toString();
        run("cert", "authority", "--dir", dir);
        run("cert", "client", "app", "--dir", dir, "--to", dir);
        Path ca = tempDir.resolve("ca.crt");
        String key = Files.readString(tempDir.resolve("app.key"));
        Path combined = Files.writeString(
                tempDir.resolve("app.pem"), Files.readString(tempDir.resolve("app.crt")) + Files.readString(ca) + key);
        run("cert", "renew", combined.toString(), "--dir", dir);
        assertThat(Files.readString(combined)).endsWith(Files.readString(ca) + key);

        String otherCaPem = Pem.format(
                CertificateAuthority.create("other", 10, Instant.now()).root().certificate());
        String originalCaPem = Files.readString(ca);
        Files.writeString(ca, otherCaPem + originalCaPem);
        run("cert", "renew", ca.toString(), "--dir", dir);
        assertThat(Files.readString(ca)).startsWith(otherCaPem).doesNotContain(originalCaPem);
        assertThat(PemFile.read(ca).certificates()).hasSize(2);
    }

    @Test
    void anExpiredAuthoritySignsOnlyItsOwnRenewal() throws IOException {
        String dir = tempDir.toString();
        CaFiles.write(
                tempDir,
                CertificateAuthority.create("old", 10, Instant.now().minus(Duration.ofDays(20)))
                        .root());

        assertThat(run(ExitCodes.ERROR, "cert", "client", "app", "--dir", dir, "--to", dir))
                .contains("the CA expired", "gramme cert renew");
        run("cert", "renew", dir + "/ca.crt", "--dir", dir);
        run("cert", "client", "app", "--dir", dir, "--to", dir);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.300", "1:2:3", "1::2::3", "kv..example.org"})
    void refusesAnInvalidHost(String host) {
        assertThatThrownBy(() -> HostName.parse(host)).hasMessageContaining("is not a valid host");
    }
}
