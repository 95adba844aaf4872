package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CliResponseTest {
    private static @Nullable String advice(int status, String type, @Nullable String code, String detail) {
        ObjectNode problem =
                Json.object().put("type", "https://gramme.io/problems/" + type).put("detail", detail);
        if (code != null) {
            problem.put("code", code);
        }
        byte[] body = problem.toString().getBytes(StandardCharsets.UTF_8);
        return new CliResponse(URI.create("http://n1"), status, Map.of(), body)
                .failure()
                .nextStep();
    }

    @Test
    void choosesAdviceByTheCodeWhateverTheDetail() {
        assertThat(advice(504, "quorum-timeout", "no-voter-majority", "reworded"))
                .contains("gramme cluster recover");
        assertThat(advice(401, "unauthorized", "client-certificate-required", "reworded"))
                .contains("--cert FILE");
    }

    @Test
    void choosesAdviceByTheTypeIfTheCodeIsUnknown() {
        assertThat(advice(504, "quorum-timeout", "future-code", "deciders")).contains("--w");
        assertThat(advice(401, "unauthorized", "future-code", "tls.clientCa")).contains("--token");
    }

    @Test
    void recognisesTheMessagesOfOlderNodes() {
        assertThat(advice(504, "quorum-timeout", null, "no majority of the deciders answered; nothing happened"))
                .contains("gramme cluster recover");
        String certificateDetail =
                "this cluster takes clients with a certificate only: one that tls.clientCa has issued";
        assertThat(advice(401, "unauthorized", null, certificateDetail)).contains("--cert FILE");
        assertThat(advice(400, "invalid-value", null, "tls.clientCa is empty")).isNull();
    }
}
