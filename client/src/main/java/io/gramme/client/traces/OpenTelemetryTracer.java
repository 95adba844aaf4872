package io.gramme.client.traces;

import io.gramme.client.ClientTracer;
import io.gramme.client.GrammeException;
import io.gramme.client.transport.Authority;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records a client's spans in OpenTelemetry, following its semantic conventions for databases.
 * <table>
 * <caption>Spans</caption>
 * <tr><td>{@code get cart}</td><td>a whole request, including retries and backoff, with {@code db.system.name}
 * ({@code gramme}), {@code db.operation.name} and {@code db.collection.name} (the bucket); on failure also
 * {@code error.type}, such as {@code quorum-timeout}, and {@code db.response.status_code}</td></tr>
 * <tr><td>{@code get 10.0.0.1:7070}</td><td>a child span for each attempt, with {@code server.address},
 * {@code server.port}, {@code http.request.method}, {@code http.response.status_code},
 * {@code http.request.resend_count} and {@code error.type}</td></tr>
 * </table>
 *
 * <p>A request's parent is the caller's current span, which is made current again in the dependent stages of the
 * request's future. Keys and values are not recorded. The trace context is propagated to nodes in the
 * {@code traceparent} header.
 *
 * <pre>{@code
 * GrammeClient.builder().tracer(new OpenTelemetryTracer(openTelemetry))
 * }</pre>
 */
public final class OpenTelemetryTracer implements ClientTracer {
    private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("db.system.name");
    private static final AttributeKey<String> OPERATION = AttributeKey.stringKey("db.operation.name");
    private static final AttributeKey<String> BUCKET = AttributeKey.stringKey("db.collection.name");
    private static final AttributeKey<String> DB_STATUS = AttributeKey.stringKey("db.response.status_code");
    private static final AttributeKey<String> ERROR = AttributeKey.stringKey("error.type");
    private static final AttributeKey<String> HOST = AttributeKey.stringKey("server.address");
    private static final AttributeKey<Long> PORT = AttributeKey.longKey("server.port");
    private static final AttributeKey<String> METHOD = AttributeKey.stringKey("http.request.method");
    private static final AttributeKey<Long> RESENDS = AttributeKey.longKey("http.request.resend_count");
    private static final AttributeKey<Long> STATUS = AttributeKey.longKey("http.response.status_code");

    private static final int NOT_FOUND = 404;
    private static final int MIN_ERROR_STATUS = 400;

    private final Tracer tracer;

    /** Creates a tracer that uses the sampler and exporters of the given instance. */
    public OpenTelemetryTracer(OpenTelemetry telemetry) {
        tracer = telemetry.getTracer("io.gramme.client");
    }

    @Override
    public RequestSpan onRequest(String operation, @Nullable String bucket) {
        Context caller = Context.current();
        SpanBuilder span = spanBuilder(operation, bucket == null ? operation : operation + " " + bucket, caller);
        if (bucket != null) {
            span.setAttribute(BUCKET, bucket);
        }
        return new Request(operation, caller, span.startSpan());
    }

    private SpanBuilder spanBuilder(String operation, String name, Context parent) {
        return tracer.spanBuilder(name)
                .setParent(parent)
                .setSpanKind(SpanKind.CLIENT)
                .setAttribute(SYSTEM, "gramme")
                .setAttribute(OPERATION, operation);
    }

    private static void fail(Span span, String type, @Nullable String description) {
        span.setAttribute(ERROR, type);
        span.setStatus(StatusCode.ERROR, description == null ? "" : description);
    }

    private final class Request implements RequestSpan {
        private final String operation;
        private final Context caller;
        private final Span span;

        Request(String operation, Context caller, Span span) {
            this.operation = operation;
            this.caller = caller;
            this.span = span;
        }

        @Override
        public AttemptSpan onAttempt(URI node, String method, int earlierAttempts) {
            Context parent = caller.with(span);
            Authority authority = Authority.of(node);
            SpanBuilder attempt = spanBuilder(operation, operation + " " + node.getRawAuthority(), parent)
                    .setAttribute(HOST, authority.host())
                    .setAttribute(PORT, (long) authority.port())
                    .setAttribute(METHOD, method);
            if (earlierAttempts > 0) {
                attempt.setAttribute(RESENDS, (long) earlierAttempts);
            }
            return new Attempt(parent, attempt.startSpan());
        }

        @Override
        public void end(@Nullable Throwable failure) {
            if (failure instanceof GrammeException grammeFailure) {
                fail(span, grammeFailure.failure().type(), grammeFailure.getMessage());
                int status = grammeFailure.failure().status();
                if (status > 0) {
                    span.setAttribute(DB_STATUS, Integer.toString(status));
                }
            } else if (failure != null) {
                fail(span, failure.getClass().getName(), failure.getMessage());
            }
            span.end();
        }

        @Override
        @SuppressWarnings("MustBeClosed") // closed by the caller
        public Runnable resume() {
            Scope scope = caller.makeCurrent();
            return scope::close;
        }
    }

    private record Attempt(Context parent, Span span) implements AttemptSpan {
        @Override
        public Map<String, String> headers() {
            Map<String, String> headers = new HashMap<>();
            W3CTraceContextPropagator.getInstance().inject(parent.with(span), headers, Attempt::put);
            return headers;
        }

        private static void put(@Nullable Map<String, String> headers, String name, String value) {
            if (headers != null) {
                headers.put(name, value);
            }
        }

        @Override
        public void end(int status, @Nullable Throwable failure) {
            if (status > 0) {
                span.setAttribute(STATUS, (long) status);
            }
            if (failure != null) {
                fail(span, failure.getClass().getName(), failure.getMessage());
            } else if (status >= MIN_ERROR_STATUS && status != NOT_FOUND) {
                fail(span, Integer.toString(status), null);
            }
            span.end();
        }
    }
}
