package io.gramme.client;

import java.net.URI;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Wraps an application's tracer so that it cannot fail a request: exceptions are logged and no-op spans used. */
record GuardedTracer(ClientTracer tracer) implements ClientTracer {
    private static final AttemptSpan NO_OP_ATTEMPT = new AttemptSpan() {
        @Override
        public Map<String, String> headers() {
            return Map.of();
        }

        @Override
        public void end(int status, @Nullable Throwable failure) {}
    };

    private static final RequestSpan NO_OP_REQUEST = new RequestSpan() {
        @Override
        public AttemptSpan onAttempt(URI node, String method, int earlierAttempts) {
            return NO_OP_ATTEMPT;
        }

        @Override
        public void end(@Nullable Throwable failure) {}

        @Override
        public Runnable resume() {
            return () -> {};
        }
    };

    private static <T> T guarded(Supplier<T> supplier, T defaultValue) {
        try {
            return supplier.get();
        } catch (RuntimeException | Error e) {
            LoggerFactory.getLogger(ClientTracer.class).warn("the client's tracer threw an exception", e);
            return defaultValue;
        }
    }

    private static void guarded(Runnable action) {
        guarded(
                () -> {
                    action.run();
                    return true;
                },
                false);
    }

    @Override
    public RequestSpan onRequest(String operation, @Nullable String bucket) {
        return guarded(() -> new Request(tracer.onRequest(operation, bucket)), NO_OP_REQUEST);
    }

    private record Request(RequestSpan span) implements RequestSpan {
        @Override
        public AttemptSpan onAttempt(URI node, String method, int earlierAttempts) {
            return guarded(() -> new Attempt(span.onAttempt(node, method, earlierAttempts)), NO_OP_ATTEMPT);
        }

        @Override
        public void end(@Nullable Throwable failure) {
            guarded(() -> span.end(failure));
        }

        @Override
        public Runnable resume() {
            Runnable restoreContext = guarded(span::resume, () -> {});
            return () -> guarded(restoreContext);
        }
    }

    private record Attempt(AttemptSpan span) implements AttemptSpan {
        @Override
        public Map<String, String> headers() {
            return guarded(span::headers, Map.of());
        }

        @Override
        public void end(int status, @Nullable Throwable failure) {
            guarded(() -> span.end(status, failure));
        }
    }
}
