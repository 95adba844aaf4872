package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings from addresses, properties files and environment variables. */
class SettingsTest {
    private static final Path CA_FILE = Path.of("src/test/resources/tls/ec.crt");

    @TempDir
    Path dir;

    /** Returns the first request of a client with these settings, with its node, headers and timeout. */
    private static SentRequest firstRequest(GrammeClient.Builder builder) {
        VirtualWire wire = new VirtualWire(sent -> ScriptedResult.response(1, 404, Map.of(), ""));
        CompletableFuture<?> read = builder.build(wire)
                .bucket("b", Codec.utf8(), Codec.utf8())
                .async()
                .get("k");
        wire.run(read).join();
        return wire.dataRequests().get(0);
    }

    private Path writeSettings(String text, Charset charset) throws IOException {
        return Files.write(dir.resolve("app.properties"), text.getBytes(charset));
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:7070,http://localhost:7070",
        "10.0.0.1,http://10.0.0.1:7070",
        "node_1:9070/,http://node_1:9070",
        "[::1]:7071,http://[::1]:7071",
        "[::1],http://[::1]:7070",
        "HTTP://gramme.example/,http://gramme.example",
        "' , https://db:1 ,',https://db:1"
    })
    void acceptsCommonFormsOfAnEndpoint(String text, String address) {
        assertThat(firstRequest(GrammeClient.builder().endpoint(text)).node()).hasToString(address);
    }

    @Test
    void aCertificateAuthorityImpliesTls() {
        GrammeClient.Builder builder =
                GrammeClient.builder().endpoint("10.0.0.1").trust(CA_FILE);
        assertThat(firstRequest(builder).node()).hasToString("https://10.0.0.1:7070");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "redis://a:1", "::1", "a:b", "a:99999", "http://", "a,http//b:1", "http:/b"})
    void rejectsAnInvalidEndpointWithARemedy(String text) {
        assertThatThrownBy(() -> GrammeClient.builder().endpoint(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageMatching("(?s).*((use the form|such as) http://127.0.0.1:7070|as in \\[::1]:7070)");
    }

    @Test
    void aNullTokenSendsNoAuthorizationHeader() {
        GrammeClient.Builder builder =
                GrammeClient.builder().endpoint("a").token("old").token(null);
        assertThat(firstRequest(builder).request().headers()).doesNotContainKey("Authorization");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void readsASettingsFileInCommonEncodings(String charset) throws IOException {
        Files.writeString(dir.resolve("app.token"), "s3cret\r\n");
        String text = "\ufeff# Größe\r\ngramme.Endpoints = 10.0.0.1:7070 , 10.0.0.1:7070\r\ntoken-file=app.token\r\n"
                + "requestTimeout: 700 ms\r\nmax_attempts=3\r\nhedging=off\r\nca=\r\n";
        Path file = writeSettings(charset.equals("UTF-16") ? text.substring(1) : text, Charset.forName(charset));
        SentRequest sent = firstRequest(
                GrammeClient.builder().endpoint("http://replaced:1").load(file));
        assertThat(sent.node()).hasToString("http://10.0.0.1:7070");
        assertThat(sent.request().headers()).containsEntry("Authorization", "Bearer s3cret");
        assertThat(sent.request().target()).endsWith("timeout=700");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "endpoint=a|unknown setting endpoint; did you mean endpoints?",
                "colour=red|valid settings are endpoints, token",
                "request-timeout=5|request-timeout in FILE is 5: the unit is missing",
                "max-attempts=many|max-attempts in FILE is not an integer: many",
                "key=a.key|a key without a certificate",
                "token-file=none|none does not exist",
                "token=two words|token in FILE: invalid access token: it must consist of visible ASCII"
            })
    void theErrorNamesAnInvalidSetting(String line, String message) throws IOException {
        Path file = writeSettings(line, StandardCharsets.UTF_8);
        assertThatThrownBy(() -> GrammeClient.builder().load(file))
                .hasMessageContaining(message.replace("FILE", file.toString()));
    }

    @Test
    void readsTheSameEnvironmentVariablesAsTheCli() {
        Map<String, String> variables = Map.of(
                "GRAMME_ENDPOINTS", "10.0.0.1,10.0.0.1",
                "GRAMME_TOKEN", "t",
                "GRAMME_CA", CA_FILE.toString(),
                "GRAMME_REQUEST_TIMEOUT", "1s",
                "GRAMME_DIR", "/not/ours");
        SentRequest sent = firstRequest(GrammeClient.builder().environment(variables));
        assertThat(sent.node()).hasToString("https://10.0.0.1:7070");
        assertThat(sent.request().headers()).containsEntry("Authorization", "Bearer t");
        assertThat(sent.request().target()).endsWith("timeout=1000");
        assertThatThrownBy(() -> GrammeClient.builder().environment(Map.of("GRAMME_ENDPOINT", "10.0.0.1")))
                .hasMessageContaining("GRAMME_ENDPOINTS is not set, but GRAMME_ENDPOINT is");
    }
}
