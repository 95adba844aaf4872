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
    private static String file(String name) throws IOException {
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
            assertThat(Pem.key(Pem.text(key))).as(algorithm).isEqualTo(key);
        }
    }

    @Test
    void writesCertificatesAsOpenSslDoes() throws Exception {
        assertThat(Pem.text(Pem.certificates(file("ec.crt")).get(0))).isEqualTo(file("ec.crt"));
    }

    @Test
    void ignoresHeadersLineBreaksAndDamagedBlocksThatItDoesNotUse() throws Exception {
        String plain = file("ec.crt");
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
            assertThatThrownBy(() -> Pem.key(text.replace("X", type)))
                    .isInstanceOf(PemFault.class)
                    .hasMessageContaining("malformed");
        }
    }

    @Test
    void rejectsAChainThatIsStillBeingWritten() throws Exception {
        String cut = file("ec.crt") + file("ec.crt").substring(0, 100);
        assertThatThrownBy(() -> Pem.certificates(cut)).hasMessageContaining("is truncated");
        assertThatThrownBy(() -> Pem.key(cut)).hasMessageContaining("is truncated");
        assertThat(Pem.certificates(Pem.blocks(cut))).hasSize(1);
        assertThat(Pem.key(file("ec-sec1.key") + cut).getAlgorithm()).isEqualTo("EC");
    }

    @Test
    void rejectsEveryTruncationOfALegacyKey() throws Exception {
        List<Pem.Block> blocks = Pem.blocks(file("ec-sec1.key"));
        byte[] whole = blocks.get(blocks.size() - 1).der();
        for (int length = 0; length < whole.length; length++) {
            String text = Pem.text("EC PRIVATE KEY", Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> Pem.key(text)).as("%d bytes", length).isInstanceOf(PemFault.class);
        }
    }
}
