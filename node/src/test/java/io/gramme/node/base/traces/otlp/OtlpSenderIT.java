package io.gramme.node.base.traces.otlp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.traces.Collector;
import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.SpanSender;
import io.gramme.node.base.traces.TraceContext;
import io.gramme.node.base.traces.zipkin.ZipkinSender;
import java.io.IOException;
import java.net.URI;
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
            "unreachable");

    /** Texts and ids stand in protobuf as they are. */
    @Test
    void sendsWhatACollectorNeedsToPlaceASpan() throws Exception {
        try (Collector collector = new Collector()) {
            collector.status = 200;
            new OtlpSender(collector.url("/v1/traces"), ORIGIN).send(List.of(SPAN));
            assertThat(collector.bodies())
                    .singleElement()
                    .asString()
                    .startsWith("POST /v1/traces\n")
                    .contains("service.name", "gramme", "service.namespace", "shop", "service.instance.id", "n1")
                    .contains("ABCDEFGHIJKLMNOP", "abcdefgh", "qrstuvwx")
                    .contains("write n2", "gramme.replica", "unreachable");
        }
    }

    @Test
    void saysInAFewWordsWhyNobodyTookThem() throws Exception {
        URI nowhere;
        try (Collector collector = new Collector()) {
            nowhere = collector.url("/v1/traces");
            collector.status = 400;
            for (SpanSender sender :
                    List.of(new OtlpSender(nowhere, ORIGIN), new ZipkinSender(nowhere, "gramme", "n1"))) {
                assertThatThrownBy(() -> sender.send(List.of(SPAN)))
                        .isInstanceOf(IOException.class)
                        .hasMessage("it responded with status 400");
            }
        }
        for (SpanSender sender : List.of(new OtlpSender(nowhere, ORIGIN), new ZipkinSender(nowhere, "gramme", "n1"))) {
            assertThatThrownBy(() -> sender.send(List.of(SPAN)))
                    .isInstanceOf(IOException.class)
                    .hasMessage("could not connect");
        }
    }
}
