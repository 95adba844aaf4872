package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gramme.client.transport.RawRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A secret in the wrong place is an error, and neither the exception nor its causes repeat the secret. */
class SecretsInMessagesTest {
    private static final String SECRET = "Zq7canaryWv93kLmPx21";
    private static final String KEY = "-----BEGIN PRIVATE KEY-----\ncanary\n-----END PRIVATE KEY-----";

    private static String stackTrace(ThrowingCallable call) {
        StringWriter text = new StringWriter();
        catchThrowable(call).printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s\r\n", "\ufeff%s\n", " \t%s\u00a0"})
    void aTokenIsTrimmed(String template) {
        assertThatCode(() -> GrammeClient.builder().token(template.formatted(SECRET)))
                .doesNotThrowAnyException();
    }

    @Test
    void anInvalidTokenIsRefusedByPosition() {
        assertThat(stackTrace(() -> GrammeClient.builder().token("ab\n" + SECRET)))
                .contains("character 3 is U+000A")
                .doesNotContain("canary");
    }

    @Test
    void aSecretInPlaceOfAFileNameIsNotShown() {
        assertThat(stackTrace(() -> GrammeClient.builder().tokenFile(Path.of(SECRET))))
                .contains("the name of a file")
                .doesNotContain("canary");
        assertThat(stackTrace(() -> GrammeClient.builder().certificate(Path.of(KEY), Path.of(KEY))))
                .doesNotContain("canary");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ftp://me:%s@a", "me:%s@a:70700", "https://me:%s/x@a", "ftp://a/?token=%s"})
    void anInvalidAddressIsShownWithoutItsPassword(String template) {
        String address = template.formatted(SECRET);
        assertThat(stackTrace(() -> GrammeClient.builder().endpoint(address))).doesNotContain("canary");
        assertThat(stackTrace(() ->
                        SavedSettings.applyEnvironment(GrammeClient.builder(), Map.of("GRAMME_ENDPOINTS", address))))
                .contains("GRAMME_ENDPOINTS")
                .doesNotContain("canary");
    }

    @Test
    void aTokenFileInPlaceOfASettingsFileIsNotShown(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("app.token"), SECRET + "\n");
        assertThat(stackTrace(() -> SavedSettings.load(GrammeClient.builder(), file)))
                .contains("unknown setting")
                .doesNotContain("canary");
    }

    @Test
    void requestsAndSettingsDoNotPrintTheToken() {
        Map<String, String> headers = Map.of("Authorization", "Bearer " + SECRET);
        Duration timeout = Duration.ofSeconds(1);
        assertThat(List.of(
                                RawRequest.of("GET", "/", headers),
                                new Call("GET", "/", "", headers, new byte[0], null),
                                new ClientSettings(
                                        List.of(URI.create("http://a")),
                                        timeout,
                                        timeout,
                                        1,
                                        1,
                                        1,
                                        true,
                                        () -> headers,
                                        List.of(),
                                        "",
                                        ""))
                        .toString())
                .doesNotContain("canary");
    }
}
