package io.gramme.node.base.traces.otlp;

import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.SpanSender;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.exporter.internal.FailedExportException.HttpExportException;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Sends spans to an OpenTelemetry collector or any other receiver of OTLP over HTTP. */
public final class OtlpSender implements SpanSender {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /** Silenced, because the queue already logs failures. An unreferenced logger would lose its level. */
    private static final Logger EXPORTERS = Logger.getLogger("io.opentelemetry.exporter");

    private final OtlpHttpSpanExporter exporter;
    private final Resource resource;

    /** The resource attributes that identify the source of the spans. */
    public record Origin(String service, String cluster, String node, String version) {}

    public OtlpSender(URI endpoint, Origin origin) {
        EXPORTERS.setLevel(Level.OFF);
        this.exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(endpoint.toString())
                .setTimeout(PATIENCE)
                .setConnectTimeout(PATIENCE)
                .setRetryPolicy(null)
                .build();
        this.resource = Resource.create(Attributes.builder()
                .put("service.name", origin.service)
                .put("service.namespace", origin.cluster)
                .put("service.instance.id", origin.node)
                .put("service.version", origin.version)
                .build());
    }

    @Override
    public void send(List<Span> spans) throws IOException {
        List<SpanData> batch = spans.stream()
                .<SpanData>map(span -> new OtlpSpan(span, resource))
                .toList();
        CompletableResultCode result = exporter.export(batch).join(2 * PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        if (!result.isSuccess()) {
            throw new IOException(reason(result.getFailureThrowable()), result.getFailureThrowable());
        }
    }

    private static String reason(@Nullable Throwable failure) {
        Throwable cause = failure;
        while (cause != null && cause.getCause() != null && !(cause instanceof ConnectException)) {
            cause = cause.getCause();
        }
        if (cause instanceof HttpExportException answered && answered.getResponse() != null) {
            return "it responded with status " + answered.getResponse().getStatusCode();
        } else if (cause instanceof ConnectException) {
            return "could not connect";
        }
        return cause == null ? "no response" : cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
