package io.gramme.node.base.traces.otlp;

import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.SpanSender;
import io.gramme.node.base.traces.http.CollectorClient;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.exporter.internal.marshal.CodedInputStream;
import io.opentelemetry.exporter.internal.otlp.traces.TraceRequestMarshaler;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * Sends spans to an OpenTelemetry collector or any other receiver of OTLP over HTTP. The SDK only encodes them, because
 * its exporter discards the body of a successful response, which reports rejected spans.
 */
public final class OtlpSender implements SpanSender {
    /** The Protocol Buffers tag of {@code ExportTraceServiceResponse.partial_success}. */
    private static final int PARTIAL_SUCCESS = 1 << 3 | 2;
    /** The tag of {@code ExportTracePartialSuccess.rejected_spans}. */
    private static final int REJECTED_SPANS = 1 << 3;
    /** The tag of {@code ExportTracePartialSuccess.error_message}. */
    private static final int ERROR_MESSAGE = 2 << 3 | 2;

    private final CollectorClient collector;
    private final Resource resource;

    /** The resource attributes that identify the source of the spans. */
    public record Origin(String service, String cluster, String node, String version) {}

    public OtlpSender(CollectorClient collector, Origin origin) {
        this.collector = collector;
        this.resource = Resource.create(Attributes.builder()
                .put("service.name", origin.service)
                .put("service.namespace", origin.cluster)
                .put("service.instance.id", origin.node)
                .put("service.version", origin.version)
                .build());
    }

    @Override
    public CollectorResponse send(List<Span> spans) throws IOException {
        List<SpanData> batch = spans.stream()
                .<SpanData>map(span -> new OtlpSpan(span, resource))
                .toList();
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        TraceRequestMarshaler.create(batch).writeBinaryTo(request);
        return parseReceipt(collector.post("application/x-protobuf", request.toByteArray()), spans.size());
    }

    /** Reads the partial success, which is the response's only field. Any other body means full acceptance. */
    private CollectorResponse parseReceipt(byte[] response, int sent) {
        int rejected = 0;
        String message = "";
        try {
            CodedInputStream in = CodedInputStream.newInstance(response);
            if (in.readTag() != PARTIAL_SUCCESS) {
                return CollectorResponse.ACCEPTED;
            }
            in.readRawVarint32();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (tag) {
                    case REJECTED_SPANS -> rejected = in.readRawVarint32();
                    case ERROR_MESSAGE -> message = in.readStringRequireUtf8();
                    default -> in.skipField(tag);
                }
            }
        } catch (IOException | RuntimeException e) {
            // The status reported success, so the fields that were readable apply.
        }
        return new CollectorResponse(Math.max(0, Math.min(sent, rejected)), collector.sanitize(message));
    }
}
