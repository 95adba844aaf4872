package io.gramme.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends a change of a strong key until {@link StrongChange} accepts a response, within one request timeout. */
final class StrongSender {
    private final CompletableFuture<FinalResponse> result = new CompletableFuture<>();
    private final CallExecutor calls;
    private final Call call;
    private final StrongChange change;
    private final long deadlineNanos;

    StrongSender(CallExecutor calls, Call call, StrongChange change) {
        this.calls = calls;
        this.call = call;
        this.change = change;
        this.deadlineNanos = calls.requests().deadlineNanos();
    }

    Outcome outcomeSoFar() {
        return change.outcomeSoFar();
    }

    /** Ends a change that will not be sent. */
    void abandon() {
        change.onEnd();
    }

    CompletableFuture<FinalResponse> send(ClientTracer.@Nullable RequestSpan span) {
        calls.requests()
                .run(attemptCall(change.isRepeat()), () -> attemptCall(true), deadlineNanos, span)
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(change.onFailure(Bucket.cause(failure)));
                        return;
                    }
                    FinalResponse finalResponse = change.onResponse(response);
                    if (finalResponse != null) {
                        result.complete(finalResponse);
                    } else {
                        // This thread holds the lock of the finished request, so it must not start another.
                        calls.userExecutor().execute(() -> send(span));
                    }
                });
        return result;
    }

    private Call attemptCall(boolean isRepeat) {
        Map<String, String> headers = new HashMap<>(call.headers());
        headers.putAll(change.headers(isRepeat));
        return new Call(call.method(), call.path(), call.query(), headers, call.body(), call.key());
    }
}
