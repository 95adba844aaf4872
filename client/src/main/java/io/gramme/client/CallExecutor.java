package io.gramme.client;

import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes calls and decodes their responses. All application code (codecs, resolvers, update functions, listeners and
 * dependent stages) runs on one executor and never on the SDK's own threads, so it cannot delay other requests.
 * Immutable and thread-safe.
 *
 * @param userExecutor the executor for application code; must never reject a task
 */
record CallExecutor(RequestDispatcher requests, Executor userExecutor, NearCaches nearCaches) {
    /** Returns a copy that runs application code on another executor. */
    CallExecutor on(Executor other) {
        return new CallExecutor(requests, other, nearCaches);
    }

    /**
     * Builds a call without a body whose response is a JSON document.
     *
     * @param key the key to route by, or {@code null}
     */
    Call jsonCall(String method, String path, String query, @Nullable Key key) {
        Map<String, String> headers = new HashMap<>(requests.settings().commonHeaders());
        headers.put("Accept", "application/json");
        return new Call(method, path, query, headers, new byte[0], key);
    }

    /**
     * Executes a call.
     *
     * @param operation the name reported to the listener and the tracer
     * @param bucket {@code null} if the call is not for a single bucket
     * @param decoder converts the response to a result, or throws the error that it reports
     */
    <T> CompletableFuture<T> send(
            String operation, byte @Nullable [] bucket, Call call, Function<FinalResponse, T> decoder) {
        if (!call.isIdentifiedWrite()) {
            return send(operation, bucket, call, new Retries(null, requests.deadlineNanos()), decoder);
        }
        long nowNanos = requests.wire().nanos();
        SentPatches.Id id = call.isPatch()
                ? SentPatches.Id.of(call.key(), call.headers().get("Idempotency-Key"), call.body())
                : null;
        Long earlierNanos = id == null ? null : requests.sentPatches().begin(id, nowNanos);
        Supplier<Call> repeat =
                () -> call.asRepeat(requests.repeatHeaderValue(earlierNanos == null ? nowNanos : earlierNanos));
        Retries retries =
                new Retries(repeat, call.isPatch() ? requests.patchDeadlineNanos(nowNanos) : requests.deadlineNanos());
        CompletableFuture<T> result =
                send(operation, bucket, earlierNanos == null ? call : repeat.get(), retries, decoder);
        return id == null
                ? result
                : result.whenComplete((value, failure) -> requests.sentPatches().end(id, failure));
    }

    /**
     * How a call is retried.
     *
     * @param repeat builds the call for an attempt that follows one with an unknown outcome, if it differs
     * @param deadlineNanos the time on the wire's clock at which the call fails
     */
    record Retries(@Nullable Supplier<Call> repeat, long deadlineNanos) {}

    <T> CompletableFuture<T> send(
            String operation,
            byte @Nullable [] bucket,
            Call call,
            Retries retries,
            Function<FinalResponse, T> decoder) {
        PendingCall<T> pending = begin(operation, bucket, Outcome.NONE, decoder);
        if (!pending.result.isDone()) {
            pending.sentCall = call;
            pending.bucket = bucket;
            requests.run(call, retries.repeat, retries.deadlineNanos, pending.span)
                    .whenComplete(pending);
        }
        return pending.result;
    }

    /** Like {@link #send(String, byte[], Call, Function)}, for a change of a strong key. */
    <T> CompletableFuture<T> send(
            String operation, byte @Nullable [] bucket, StrongSender sender, Function<FinalResponse, T> decoder) {
        PendingCall<T> pending = begin(operation, bucket, sender.outcomeSoFar(), decoder);
        if (pending.result.isDone()) {
            sender.abandon();
        } else {
            sender.send(pending.span).whenComplete(pending);
        }
        return pending.result;
    }

    /**
     * Starts the span of a call. The call has already failed if the callback executor is overloaded.
     *
     * @param earlierOutcome the possible effect of earlier calls with the same request id
     */
    private <T> PendingCall<T> begin(
            String operation, byte @Nullable [] bucket, Outcome earlierOutcome, Function<FinalResponse, T> decoder) {
        ClientTracer tracer = requests.tracer();
        ClientTracer.RequestSpan span = tracer == null
                ? null
                : tracer.onRequest(operation, bucket == null ? null : new String(bucket, StandardCharsets.UTF_8));
        PendingCall<T> pending = new PendingCall<>(this, operation, span, decoder);
        int maxPending = requests.settings().maxPending();
        if (userExecutor instanceof CallbackExecutor callbacks && callbacks.queuedTasks() >= maxPending) {
            // If callbacks are slower than requests, the queued responses would exhaust the application's memory.
            pending.refuse(new OverloadedException(Failure.local(
                    "overloaded",
                    maxPending + " responses are waiting for the callback executor",
                    earlierOutcome,
                    true)));
        }
        return pending;
    }

    /**
     * A pending call and its future. It receives the response on an SDK thread and then runs on the application's
     * executor. One class is used instead of three lambdas to reduce startup time.
     */
    private static final class PendingCall<T>
            implements BiConsumer<@Nullable FinalResponse, @Nullable Throwable>, Runnable {
        final CompletableFuture<T> result = new CompletableFuture<>();
        private final CallExecutor calls;
        private final String operation;
        private final ClientTracer.@Nullable RequestSpan span;
        private final Function<FinalResponse, T> decoder;
        private final long startNanos;
        /** {@code null} for a change of a strong key. */
        private @Nullable Call sentCall;

        private byte @Nullable [] bucket;
        private long endNanos;
        private @Nullable FinalResponse finalResponse;
        private @Nullable Throwable failure;

        PendingCall(
                CallExecutor calls,
                String operation,
                ClientTracer.@Nullable RequestSpan span,
                Function<FinalResponse, T> decoder) {
            this.calls = calls;
            this.operation = operation;
            this.span = span;
            this.decoder = decoder;
            this.startNanos = calls.requests.wire().nanos();
        }

        @Override
        public void accept(@Nullable FinalResponse response, @Nullable Throwable error) {
            finalResponse = response;
            failure = error;
            endNanos = calls.requests.wire().nanos();
            try {
                if (sentCall != null) {
                    calls.nearCaches.onEnd(sentCall, bucket, response);
                }
                if (span != null) {
                    span.end(response != null ? response.errorOrNull() : error == null ? null : Bucket.cause(error));
                }
            } finally {
                // The request must complete even if ending the span fails.
                calls.userExecutor.execute(this);
            }
        }

        /** Fails the call without sending it. */
        void refuse(GrammeException reason) {
            if (result.isDone()) {
                return;
            }
            endNanos = startNanos;
            if (span != null) {
                span.end(reason);
            }
            fail(reason);
        }

        @Override
        public void run() {
            if (span == null) {
                end();
                return;
            }
            Runnable restoreContext = span.resume();
            try {
                end();
            } finally {
                restoreContext.run();
            }
        }

        private void end() {
            T value;
            try {
                value = decodeResponse();
            } catch (Throwable error) {
                fail(error);
                return;
            }
            if (finalResponse != null && !calls.requests.listener().equals(ClientListener.NONE)) {
                notifyListener(resultOf(finalResponse));
            }
            result.complete(value);
        }

        /** A batch returns normally although its operations have failed. */
        private static String resultOf(FinalResponse response) {
            int status = response.raw().status();
            GrammeException error = status == 200 ? response.errorOrNull() : null;
            return error != null ? error.failure().type() : status == 404 ? "not-found" : "ok";
        }

        private void fail(Throwable error) {
            notifyListener(
                    error instanceof GrammeException grammeFailure
                            ? grammeFailure.failure().type()
                            : "failed");
            // Wrapped like the failure of any dependent stage, because applications unwrap it.
            result.completeExceptionally(new CompletionException(error));
        }

        private T decodeResponse() {
            if (finalResponse != null) {
                return decoder.apply(finalResponse);
            }
            Throwable cause = failure == null ? new IllegalStateException("no response") : Bucket.cause(failure);
            throw cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause);
        }

        private void notifyListener(String status) {
            ClientListener listener = calls.requests.listener();
            if (!listener.equals(ClientListener.NONE)) {
                listener.onRequest(operation, status, Duration.ofNanos(endNanos - startNanos));
            }
        }
    }

    /** Reports a failure that has no call of its own, such as that of a feed, to the tracer and the listener. */
    void report(String operation, byte[] bucket, GrammeException failure) {
        userExecutor.execute(() ->
                begin(operation, bucket, Outcome.NONE, response -> response).refuse(failure));
    }

    /** Returns a future with the same result that completes on the application's executor. */
    <T> CompletableFuture<T> onUserExecutor(CompletableFuture<T> source) {
        CompletableFuture<T> result = new CompletableFuture<>();
        source.whenComplete((value, failure) -> userExecutor.execute(() -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
        }));
        return result;
    }
}
