package io.gramme.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactionTest {
    private static final String HASH = "0123456789abcdef".repeat(4);

    @Test
    void masksGeneratedSecrets() {
        Random random = new Random(1);
        Base64.Encoder urlEncoder = Base64.getUrlEncoder().withoutPadding();
        for (int i = 0; i < 200; i++) {
            byte[] secret = new byte[32];
            byte[] joinCode = new byte[600];
            random.nextBytes(secret);
            random.nextBytes(joinCode);
            assertThat(Redaction.redact("'gt_%s' x=%s %s."
                            .formatted(
                                    urlEncoder.encodeToString(secret),
                                    HexFormat.of().formatHex(secret),
                                    urlEncoder.encodeToString(joinCode))))
                    .isEqualTo("'***' x=*** ***.");
            assertThat(Redaction.mayBeSecret(Base64.getEncoder().encodeToString(secret)))
                    .isTrue();
        }
    }

    @Test
    void keepsHashesAndKeys() {
        String text = "sha256:" + HASH + " blobs/" + HASH + " cart/" + "k".repeat(2000) + " gt_short";
        assertThat(Redaction.redact(text)).isEqualTo(text);
    }

    @Test
    void keepsTheHostOfAUrl() {
        assertThat(Redaction.redactUrl("https://me:p@ss/w@host:1/path?key=x")).isEqualTo("https://***@host:1/path?***");
        assertThat(Redaction.redactUrl("me:password@host")).isEqualTo("***@host");
        assertThat(Redaction.redactUrl("http//host:1")).isEqualTo("http//host:1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"token", "cart-service-2026.token", "/etc/gramme/secret", "C:\\Users\\me\\the token"})
    void doesNotMistakeOrdinaryPathsForSecrets(String name) {
        assertThat(Redaction.mayBeSecret(name)).isFalse();
    }
}
