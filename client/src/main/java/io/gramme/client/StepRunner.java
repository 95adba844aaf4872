package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.json.Json;
import io.gramme.ring.Key;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clears or counts a selection of keys. A node performs one bounded step per request and returns a cursor; this class
 * requests the steps one after another and adds up their results. Immutable and thread-safe.
 *
 * @param collection the collection, or {@code null} for the whole bucket
 * @param selection the query string that selects the keys
 * @param startCursor the cursor of the first step, or {@code null}
 */
record StepRunner(
        CallExecutor calls,
        byte[] bucket,
        @Nullable Key collection,
        String selection,
        @Nullable String startCursor) {
    /** The number of requests for one step. Each of them has its own timeout and retries. */
    static final int MAX_REQUESTS_PER_STEP = 3;

    CompletableFuture<Cleared> clear(Consumer<? super Cleared> onProgress) {
        requireNonNull(onProgress, "onProgress is null");
        return new Run<Cleared>(this, "clear", "POST", Paths.CLEAR, (total, step) -> {
                    Cleared sum =
                            new Cleared(total.deleted() + step.at("deleted").longNumber(0), nextCursor(step));
                    onProgress.accept(sum);
                    return sum;
                })
                .start(new Cleared(0, Optional.empty()));
    }

    CompletableFuture<Count> count(Consumer<? super Count> onProgress) {
        requireNonNull(onProgress, "onProgress is null");
        return new Run<Count>(this, "count", "GET", Paths.COUNT, (total, step) -> {
                    Count sum = new Count(
                            total.keys() + step.at("keys").longNumber(0),
                            total.items() + step.at("items").longNumber(0),
                            total.bytes() + step.at("bytes").longNumber(0),
                            nextCursor(step));
                    onProgress.accept(sum);
                    return sum;
                })
                .start(new Count(0, 0, 0, Optional.empty()));
    }

    private static Optional<String> nextCursor(Json step) {
        return step.at("complete").truth(false)
                ? Optional.empty()
                : Optional.of(step.at("next").text(""));
    }

    /** One execution, which ends early if its future is cancelled. */
    private static final class Run<T> {
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final StepRunner runner;
        private final String operation;
        private final String method;
        private final String path;
        private final BiFunction<T, Json, T> add;

        Run(StepRunner runner, String operation, String method, String route, BiFunction<T, Json, T> add) {
            this.runner = runner;
            this.operation = operation;
            this.method = method;
            this.path = runner.collection == null
                    ? route + Paths.encodeBytes(runner.bucket)
                    : Paths.of(route, runner.collection);
            this.add = add;
        }

        CompletableFuture<T> start(T zero) {
            requestStep(zero, runner.startCursor, MAX_REQUESTS_PER_STEP);
            return result;
        }

        private void requestStep(T total, @Nullable String cursor, int requestsRemaining) {
            if (result.isDone()) {
                return;
            }
            String query = cursor == null
                    ? runner.selection
                    : runner.selection + (runner.selection.isEmpty() ? "" : "&") + "cursor=" + Paths.encodeText(cursor);
            Call call = runner.calls.jsonCall(method, path, query, runner.collection);
            runner.calls.send(operation, runner.bucket, call, Run::document).whenComplete((step, failure) -> {
                if (failure == null) {
                    onStep(total, step);
                } else if (requestsRemaining > 1
                        && Bucket.cause(failure) instanceof GrammeException grammeFailure
                        && grammeFailure.retryable()) {
                    requestStep(total, cursor, requestsRemaining - 1);
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }

        private void onStep(T total, Json step) {
            try {
                T sum = add.apply(total, step);
                nextCursor(step)
                        .ifPresentOrElse(
                                cursor -> requestStep(sum, cursor, MAX_REQUESTS_PER_STEP), () -> result.complete(sum));
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        }

        private static Json document(FinalResponse response) {
            if (response.raw().status() != 200) {
                throw response.exception();
            }
            Json step = ValueDecoder.json(response);
            if (nextCursor(step).filter(String::isEmpty).isPresent()) {
                throw ValueDecoder.parseFailure(response, "the step is not complete and has no cursor");
            }
            return step;
        }
    }
}
