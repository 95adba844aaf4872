package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetryPolicyTest {
    @Test
    void aBulkLoadOutlastsARateLimit() {
        byte[] problem = "{\"type\":\"x/rate-limited\"}".getBytes(StandardCharsets.UTF_8);
        URI node = URI.create("http://127.0.0.1");

        CliResponse response = new RetryPolicy()
                .outlastingOverload()
                .send((number, headers) ->
                        new CliResponse(node, number < 30 ? 429 : 204, Map.of("Retry-After", "0"), problem));

        assertThat(response.status()).isEqualTo(204);
    }
}
