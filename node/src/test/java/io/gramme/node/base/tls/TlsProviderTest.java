package io.gramme.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TlsProviderTest {
    @Test
    void prefersTheNativeProviderUnlessConfiguredOtherwise() {
        assertThat(TlsProvider.of(null, () -> true)).isEqualTo(TlsProvider.NATIVE);
        assertThat(TlsProvider.of(null, () -> false)).isEqualTo(TlsProvider.JDK);
        assertThat(TlsProvider.of("native", () -> true)).isEqualTo(TlsProvider.NATIVE);
        assertThat(TlsProvider.of("jdk", () -> {
                    throw new AssertionError("the native library must not be loaded");
                }))
                .isEqualTo(TlsProvider.JDK);
    }

    @Test
    void explainsAnInvalidProperty() {
        assertThatThrownBy(() -> TlsProvider.of("native", () -> false))
                .hasMessageContaining("does not load on this machine");
        assertThatThrownBy(() -> TlsProvider.of("openssl", () -> true))
                .hasMessage("gramme.tls.provider is openssl; it must be native or jdk");
    }
}
