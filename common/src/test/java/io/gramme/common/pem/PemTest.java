package io.gramme.common.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The files were written by OpenSSL. The node's TlsFilesTest and the SDK's PemFileTest cover the callers. */
class PemTest {
    private static String readFile(String name) throws IOException {
        return Files.readString(Path.of("src/test/resources/pem", name));
    }

    @Test
    void readsTheKeysThatItWrites() throws Exception {
        for (String algorithm : List.of("EC", "Ed25519", "RSASSA-PSS")) {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            if (algorithm.startsWith("RSA")) {
                generator.initialize(1024);
            }
            PrivateKey key = generator.generateKeyPair().getPrivate();
            assertThat(Pem.privateKey(Pem.format(key))).as(algorithm).isEqualTo(key);
        }
    }

    @Test
    void writesCertificatesAsOpenSslDoes() throws Exception {
        assertThat(Pem.format(Pem.certificates(readFile("ec.crt")).get(0))).isEqualTo(readFile("ec.crt"));
    }

    @Test
    void ignoresHeadersLineBreaksAndDamagedBlocksThatItDoesNotUse() throws Exception {
        String plain = readFile("ec.crt");
        for (String text : List.of(
                plain.replace("\n", ""),
                plain.replaceFirst("-----\n", "-----\nComment: exported\n\n"),
                "-----BEGIN OTHER-----\nA\n-----END OTHER-----\n" + plain)) {
            assertThat(Pem.certificates(text)).as(text).isEqualTo(Pem.certificates(plain));
        }
    }

    @Test
    void reportsInvalidBase64InABlockThatItUses() {
        String text = "-----BEGIN X-----\nA\n-----END X-----\n";
        assertThatThrownBy(() -> Pem.certificates(text.replace("X", "CERTIFICATE")))
                .hasMessageContaining("not valid Base64");
        for (String type : List.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY")) {
            assertThatThrownBy(() -> Pem.privateKey(text.replace("X", type)))
                    .isInstanceOf(PemException.class)
                    .hasMessageContaining("malformed");
        }
    }

    @Test
    void rejectsAChainThatIsStillBeingWritten() throws Exception {
        String truncated = readFile("ec.crt") + readFile("ec.crt").substring(0, 100);
        assertThatThrownBy(() -> Pem.certificates(truncated)).hasMessageContaining("is truncated");
        assertThatThrownBy(() -> Pem.privateKey(truncated)).hasMessageContaining("is truncated");
        assertThat(Pem.certificates(Pem.blocks(truncated))).hasSize(1);
        assertThat(Pem.privateKey(readFile("ec-sec1.key") + truncated).getAlgorithm())
                .isEqualTo("EC");
    }

    @Test
    void rejectsEveryTruncationOfALegacyKey() throws Exception {
        List<Pem.Block> blocks = Pem.blocks(readFile("ec-sec1.key"));
        byte[] whole = blocks.get(blocks.size() - 1).der();
        for (int length = 0; length < whole.length; length++) {
            String text = Pem.format("EC PRIVATE KEY", Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> Pem.privateKey(text))
                    .as("%d bytes", length)
                    .isInstanceOf(PemException.class);
        }
    }
}
