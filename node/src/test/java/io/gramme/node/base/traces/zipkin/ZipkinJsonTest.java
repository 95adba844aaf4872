package io.gramme.node.base.traces.zipkin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.TraceContext;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ZipkinJsonTest {
    @Test
    void writesSpansAsZipkinReadsThem() throws Exception {
        Span root = new Span(
                new TraceContext(1, 2, 3, true),
                0,
                Span.Kind.SERVER,
                "GET /v1/kv/{bucket}/{key}",
                1_700_000_000_000_001_999L,
                1_700_000_000_000_002_100L,
                Map.of("http.response.status_code", 200L),
                null,
                "");
        String specialCharacters = "a \"bucket\\\" \n\u0000 \ud83d\ude00 \ud800 <ü>";
        Span child = new Span(
                new TraceContext(1, 2, -4, true),
                3,
                Span.Kind.INTERNAL,
                specialCharacters,
                1_700_000_000_000_000_000L,
                1_700_000_000_000_500_000L,
                Map.of(),
                "1 of 2 answered",
                "");
        JsonNode json = new ObjectMapper().readTree(ZipkinJson.of(List.of(root, child), "gramme", "n1"));
        assertThat(json.get(0))
                .isEqualTo(
                        new ObjectMapper()
                                .readTree(
                                        "{\"traceId\":\"00000000000000010000000000000002\",\"id\":\"0000000000000003\",\"kind\":\"SERVER\","
                                                + "\"name\":\"GET /v1/kv/{bucket}/{key}\",\"timestamp\":1700000000000001,\"duration\":1,"
                                                + "\"localEndpoint\":{\"serviceName\":\"gramme\"},"
                                                + "\"tags\":{\"service.instance.id\":\"n1\",\"http.response.status_code\":\"200\"}}"));
        assertThat(json.get(1).path("name").asText()).isEqualTo(specialCharacters);
        assertThat(json.get(1).path("parentId").asText()).isEqualTo("0000000000000003");
        assertThat(json.get(1).path("id").asText()).isEqualTo("fffffffffffffffc");
        assertThat(json.get(1).path("duration").asLong()).isEqualTo(500);
        assertThat(json.get(1).has("kind")).isFalse();
        assertThat(json.get(1).path("tags").path("error").asText()).isEqualTo("1 of 2 answered");
    }
}
