package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class OriginsTest {
    private static String read(String text) {
        return Origins.origin().parser().apply(text);
    }

    @Test
    void normalizesAnOriginToTheFormThatBrowsersSend() {
        assertThat(read("*")).isEqualTo("*");
        assertThat(read("https://App.Example.org/")).isEqualTo("https://app.example.org");
        assertThat(read("HTTPS://app.example.org:443")).isEqualTo("https://app.example.org");
        assertThat(read("http://localhost:5173")).isEqualTo("http://localhost:5173");
        assertThat(read("http://[::1]:80")).isEqualTo("http://[::1]");
    }

    @Test
    void refusesInvalidOrigins() {
        for (String invalid : new String[] {
            "",
            "app.example.org",
            "localhost:5173",
            "ftp://a",
            "https://",
            "https://a/app",
            "https://a?b",
            "https://u@a",
            "null",
            "https://*.example.org",
            "https://a b"
        }) {
            assertThatIllegalArgumentException().as(invalid).isThrownBy(() -> read(invalid));
        }
    }
}
