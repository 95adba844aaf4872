package io.gramme.node.base.traces.otlp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gramme.node.base.traces.Collector;
import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.SpanSender;
import io.gramme.node.base.traces.TraceContext;
import io.gramme.node.base.traces.http.CollectorClient;
import io.gramme.node.base.traces.zipkin.ZipkinSender;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OtlpSenderIT {
    private static final OtlpSender.Origin ORIGIN = new OtlpSender.Origin("gramme", "shop", "n1", "0.3.0");
    private static final Span SPAN = new Span(
            new TraceContext(0x4142434445464748L, 0x494a4b4c4d4e4f50L, 0x6162636465666768L, true),
            0x7172737475767778L,
            Span.Kind.CLIENT,
            "write n2",
            1_700_000_000_000_000_000L,
            1_700_000_000_000_000_500L,
            Map.of("gramme.replica", "n2", "number", 7L),
            "unreachable",
            "ot=th:8, broken ,vendor=a");

    /** Strings and ids appear verbatim in protobuf. */
    @Test
    void sendsTheFieldsThatIdentifyASpan() throws Exception {
        try (Collector collector = new Collector()) {
            collector.status = 200;
            new OtlpSender(client(collector.url("/v1/traces")), ORIGIN).send(List.of(SPAN));
            assertThat(collector.bodies())
                    .singleElement()
                    .asString()
                    .startsWith("POST /v1/traces\n")
                    .contains("service.name", "gramme", "service.namespace", "shop", "service.instance.id", "n1")
                    .contains("ABCDEFGHIJKLMNOP", "abcdefgh", "qrstuvwx")
                    .contains("write n2", "gramme.replica", "unreachable", "ot=th:8,vendor=a");
            assertThat(collector.requestHeaders.getFirst("Authorization")).isEqualTo("Bearer canary");
            assertThat(collector.requestHeaders.getFirst("Content-Type")).isEqualTo("application/x-protobuf");
        }
    }

    @Test
    void reportsBrieflyWhyAnExportFailed() throws Exception {
        URI url;
        try (Collector collector = new Collector()) {
            url = collector.url("/v1/traces");
            collector.status = 400;
            for (SpanSender sender :
                    List.of(new OtlpSender(client(url), ORIGIN), new ZipkinSender(client(url), "gramme", "n1"))) {
                assertThatThrownBy(() -> sender.send(List.of(SPAN)))
                        .isInstanceOf(IOException.class)
                        .hasMessage("it responded with status 400");
            }
        }
        for (SpanSender sender :
                List.of(new OtlpSender(client(url), ORIGIN), new ZipkinSender(client(url), "gramme", "n1"))) {
            assertThatThrownBy(() -> sender.send(List.of(SPAN)))
                    .isInstanceOf(IOException.class)
                    .hasMessage("could not connect");
        }
    }

    private static CollectorClient client(URI endpoint) {
        return new CollectorClient(endpoint, Map.of("authorization", "Bearer canary"));
    }

    private static long retryAfterMillis(SpanSender sender) {
        return catchThrowableOfType(SpanSender.BusyException.class, () -> sender.send(List.of(SPAN)))
                .retryAfterMillis();
    }

    @Test
    void reportsRetryableStatusesWithTheRequestedDelay() throws Exception {
        try (Collector collector = new Collector()) {
            SpanSender sender = new OtlpSender(client(collector.url("/v1/traces")), ORIGIN);
            collector.responseHeaders = Map.of("Retry-After", "7");
            for (int status : List.of(429, 502, 503, 504)) {
                collector.status = status;
                assertThat(retryAfterMillis(sender)).isEqualTo(7_000);
            }
            collector.responseHeaders = Map.of("Retry-After", "soon");
            assertThat(retryAfterMillis(sender)).isZero();
            collector.responseHeaders = Map.of("Retry-After", "Fri, 01 Jan 2100 00:00:00 GMT");
            assertThat(retryAfterMillis(sender))
                    .isGreaterThan(Duration.ofDays(365).toMillis());
            collector.status = 500;
            assertThatThrownBy(() -> sender.send(List.of(SPAN))).isExactlyInstanceOf(IOException.class);
        }
    }

    @Test
    void readsAPartialSuccess() throws Exception {
        try (Collector collector = new Collector()) {
            SpanSender sender = new OtlpSender(client(collector.url("/v1/traces")), ORIGIN);
            collector.status = 200;
            // partial_success { rejected_spans: 2, error_message: "quota of\ncanary" }
            collector.responseBody = "\012\023\010\002\022\017quota of\ncanary".getBytes(StandardCharsets.ISO_8859_1);
            assertThat(sender.send(List.of(SPAN, SPAN, SPAN)))
                    .isEqualTo(new SpanSender.CollectorResponse(2, "quota of ***"));
            assertThat(sender.send(List.of(SPAN)).rejected()).isEqualTo(1);
            for (String accepted : List.of("", "\012\000", "{}", "\n<html>" + "x".repeat(1 << 17))) {
                collector.responseBody = accepted.getBytes(StandardCharsets.ISO_8859_1);
                assertThat(sender.send(List.of(SPAN))).isEqualTo(SpanSender.CollectorResponse.ACCEPTED);
            }
        }
    }
}
