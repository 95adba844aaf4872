package io.gramme.client.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys and certificates as OpenSSL writes them and users save them. The test keys protect nothing. */
class PemFileTest {
    @TempDir
    Path dir;

    private static Path file(String name) {
        return Path.of("src/test/resources/tls", name);
    }

    private static String text(String name) throws IOException {
        return Files.readString(file(name));
    }

    @Test
    void readsOldAndNewFormsOfAKeyAlike() throws IOException {
        for (String keyFile : new String[] {"ec-sec1.key", "ec-pkcs8.key"}) {
            assertThat(ClientTls.USUAL.showing(file("ec.crt"), file(keyFile)).keys())
                    .as(keyFile)
                    .isNotNull();
        }
        assertThat(PemFile.read(file("rsa-pkcs1.key")).key())
                .isEqualTo(PemFile.read(file("rsa-pkcs8.key")).key());
        assertThat(PemFile.read(file("ec384-sec1.key")).key().getAlgorithm()).isEqualTo("EC");
        assertThat(PemFile.read(file("ed.key")).key().getAlgorithm()).isEqualTo("EdDSA");
    }

    @Test
    void refusesTheKeyOfAnotherCertificate() {
        assertThatThrownBy(() -> ClientTls.USUAL.showing(file("ec.crt"), file("rsa-pkcs1.key")))
                .hasMessageContaining("is not the key of");
        assertThatThrownBy(() -> ClientTls.USUAL.showing(file("ec.crt"), file("ec384-sec1.key")))
                .hasMessageContaining("is not the key of");
    }

    @Test
    void readsFilesAlteredByEditorsAndBrowsers() throws IOException {
        String text = text("ec.crt");
        Path windows = dir.resolve("windows.crt");
        Files.writeString(
                windows, "\ufeffSubject: example\r\n" + text.replace("\n", "\r\n"), StandardCharsets.UTF_16LE);
        assertThat(PemFile.read(windows).certificates())
                .isEqualTo(PemFile.read(file("ec.crt")).certificates());
        String base64 = text.replaceAll("-----[A-Z ]+-----", "").replaceAll("\\s", "");
        Path binary = Files.write(dir.resolve("ec.cer"), Base64.getDecoder().decode(base64));
        assertThat(PemFile.read(binary).certificates())
                .isEqualTo(PemFile.read(file("ec.crt")).certificates());
    }

    @Test
    void explainsWhyAFileIsUnusable() throws IOException {
        for (String encrypted : new String[] {"ec-locked.key", "ec-locked-old.key"}) {
            assertThatThrownBy(() -> PemFile.read(file(encrypted)).key())
                    .as(encrypted)
                    .hasMessageContaining("protected by a password")
                    .hasMessageContaining("openssl pkey -in");
        }
        assertThatThrownBy(() -> PemFile.read(file("ec.crt")).key())
                .hasMessageContaining("contains no private key, only CERTIFICATE");
        assertThatThrownBy(() -> PemFile.read(file("ec-pkcs8.key")).certificates())
                .hasMessageContaining("contains no certificate, only PRIVATE KEY");
        Path notPem = Files.writeString(dir.resolve("letter"), "dear");
        assertThatThrownBy(() -> PemFile.read(notPem).certificates()).hasMessageContaining("not a PEM file");
        String damaged = text("ec.crt").replaceFirst("(?m)^M[A-Za-z0-9+/]{8}", "M");
        assertThatThrownBy(() -> PemFile.of("cut.crt", damaged).certificates()).hasMessageContaining("cut.crt");
        assertThatThrownBy(() -> PemFile.read(dir.resolve("none"))).hasMessageContaining("does not exist");
    }
}
