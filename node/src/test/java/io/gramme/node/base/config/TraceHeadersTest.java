package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.ConfigSources.TextFile;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceHeadersTest {
    private static ConfigResult load(String headers) {
        TextFile file = new TextFile("gramme.yaml", "traces:\n  exporter: otlp\n  headers: " + headers);
        return ConfigLoader.load(new ConfigSources(Optional.of(file), Map.of(), Map.of(), path -> ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Authorization=Basic%20canary+/==, X-Scope = a%2Cb%25",
                "['Authorization=Basic canary+/==', 'x-scope=a%2Cb%25']",
                "{Authorization: Basic canary+/==, X-Scope: 'a,b%'}"
            })
    void readsEveryFormAndPrintsNoValue(String headers) {
        Loaded loaded = (Loaded) load(headers);
        assertThat(loaded.config().traces().headers())
                .isEqualTo(Map.of("authorization", new Secret("Basic canary+/=="), "x-scope", new Secret("a,b%")));
        assertThat(loaded + ConfigPrinter.print(loaded.settings(), true))
                .contains("headers: \"***\"")
                .doesNotContain("canary");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "canary",
                "'Authorization: Basic canary=='",
                "key=a,canary",
                "key=canary%0Ax",
                "key=%canary",
                "key=canary,KEY=canary",
                "Host=canary",
                "key=",
                "'***'",
                "{key:canary}",
                "{key canary: {a: b}}"
            })
    void refusesAnInvalidEntryWithoutShowingIt(String headers) {
        assertThat(ConfigError.formatAll(((Rejected) load(headers)).errors()))
                .contains("traces.headers")
                .doesNotContain("canary");
    }
}
