package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the operations of a batch in one or more requests, one after another, and keeps their order for each key.
 *
 * <p>A request has at most one operation for each strong key. A change may have to be sent again after its result, and a
 * later operation in the same request would then have overtaken it.
 *
 * <p>A request has a limited number of patches for each key, because each of them leaves a receipt in the document until
 * its sender is used again.
 *
 * <p>{@code Gramme-Repeat} applies to a whole request, so patches that repeat an earlier call get requests of their own.
 */
record BatchSender(Calls calls) {
    private static final String START = "{\"operations\":[";
    private static final String END = "]}";
    /** The room for operations in the largest body that a node accepts. */
    static final int MAX_OPERATIONS_BYTES = (16 << 20) - START.length() - END.length();
    /** The size at which a batch is split, so that each request fits into a timeout that suits single values. */
    private static final int PART_BYTES = 1 << 20;

    static final int MAX_PATCHES_PER_KEY = 64;

    CompletableFuture<Void> send(List<BatchOperation> operations) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        send(operations, done);
        return done;
    }

    private void send(List<BatchOperation> operations, CompletableFuture<Void> done) {
        List<BatchOperation> part = new ArrayList<>();
        List<BatchOperation> later = new ArrayList<>();
        Set<Key> strongKeys = new HashSet<>();
        Map<Key, Integer> patches = new HashMap<>();
        long bytes = 0;
        boolean isFull = false;
        String mark = operations.isEmpty() ? null : repeatMark(operations.get(0));
        for (BatchOperation operation : operations) {
            boolean isNext = !(operation instanceof StrongBatchOperation<?>) || strongKeys.add(operation.key());
            isFull |= operation instanceof PatchBatchOperation
                    && patches.merge(operation.key(), 1, Integer::sum) > MAX_PATCHES_PER_KEY;
            isFull |= !part.isEmpty() && !Objects.equals(mark, repeatMark(operation));
            bytes += isNext ? operation.bytes() : 0;
            (isNext && !isFull && (part.isEmpty() || bytes <= PART_BYTES) ? part : later).add(operation);
        }
        long now = calls.requests().wire().nanos();
        long firstNanos = part.stream()
                .map(BatchSender::earlierCallNanos)
                .filter(Objects::nonNull)
                .reduce(now, Math::min);
        Supplier<Call> repeat = () -> call(part, true).repeated(calls.requests().repeatMark(firstNanos));
        CompletableFuture<?> patchesOver =
                patches.isEmpty() ? CompletableFuture.completedFuture(null) : startPatches(part, now);
        long deadline = patches.isEmpty()
                ? calls.requests().deadline()
                : calls.requests().patchDeadline(now);
        calls.send(
                        "batch",
                        null,
                        mark == null ? call(part, false) : repeat.get(),
                        new Calls.Retries(repeat, deadline),
                        response -> results(response, part.size()))
                .thenApply(results -> deliver(part, results))
                .thenCompose(again -> patchesOver.handle((nothing, ownFailure) -> again))
                .whenComplete((again, failure) -> {
                    if (failure != null) {
                        part.forEach(operation -> calls.nearCaches().onEnd(operation, null));
                        part.forEach(operation -> operation.fail(Bucket.cause(failure)));
                        later.forEach(operation -> operation.fail(notSent(Bucket.cause(failure))));
                        done.completeExceptionally(failure);
                    } else if (again.isEmpty() && later.isEmpty()) {
                        done.complete(null);
                    } else {
                        again.addAll(later);
                        send(again, done);
                    }
                });
    }

    private static @Nullable Long earlierCallNanos(BatchOperation operation) {
        return operation instanceof PatchBatchOperation patch ? patch.earlierCallNanos() : null;
    }

    private @Nullable String repeatMark(BatchOperation operation) {
        Long earlier = earlierCallNanos(operation);
        return earlier == null ? null : calls.requests().repeatMark(earlier);
    }

    /** Prepares the patches of a request, and returns a future that completes once all of them have their results. */
    private static CompletableFuture<?> startPatches(List<BatchOperation> part, long nowNanos) {
        List<CompletableFuture<?>> results = new ArrayList<>();
        // For each key, whether all its later operations are patches that commute.
        Map<Key, Boolean> laterCommute = new HashMap<>();
        for (int i = part.size() - 1; i >= 0; i--) {
            BatchOperation operation = part.get(i);
            Boolean later = laterCommute.get(operation.key());
            boolean commutes = false;
            if (operation instanceof PatchBatchOperation patch) {
                commutes = patch.commutes() && (later == null || later);
                patch.start(nowNanos, later == null || commutes);
                results.add(patch.future());
            }
            if (!(operation instanceof StrongBatchOperation<?>)) {
                laterCommute.put(operation.key(), commutes);
            }
        }
        return CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0]));
    }

    /** Returns the failure of an operation that was not part of the failed request. */
    private static Throwable notSent(Throwable failure) {
        return failure instanceof GrammeException known && known.outcome() != Outcome.NONE
                ? Requests.withOutcome(known, Outcome.NONE)
                : failure;
    }

    private Call call(List<BatchOperation> part, boolean isRepeat) {
        Map<String, String> headers = new HashMap<>(calls.requests().settings().commonHeaders());
        headers.put("Content-Type", "application/json");
        headers.put("Accept", "application/json");
        String all =
                part.stream().map(operation -> operation.json(isRepeat)).collect(Collectors.joining(",", START, END));
        return new Call("POST", "/v1/batch", "", headers, all.getBytes(StandardCharsets.UTF_8), null);
    }

    private record Results(List<Json> all, FinalResponse response) {}

    private static Results results(FinalResponse response, int expected) {
        if (response.raw().status() != 200) {
            throw response.exception();
        }
        List<Json> results = BatchResults.of(response.raw());
        if (results.size() != expected) {
            throw new TransportException(Failure.local(
                            "bad-answer",
                            "the number of results does not match the number of operations",
                            Outcome.UNKNOWN,
                            true)
                    .withNode(response.node()));
        }
        return new Results(results, response);
    }

    /** Delivers the results, and returns the operations that must be sent again. */
    private List<BatchOperation> deliver(List<BatchOperation> part, Results results) {
        List<BatchOperation> again = new ArrayList<>();
        RegionRouter regions = calls.requests().regions();
        for (int i = 0; i < part.size(); i++) {
            if (regions.mayFailOver() && Problems.mayLackQuorum(BatchResults.status(results.all.get(i)))) {
                regions.onFailure(regions.nodes());
            }
            try {
                calls.nearCaches().onEnd(part.get(i), results.all.get(i));
                if (!part.get(i).onResult(results.all.get(i), results.response)) {
                    again.add(part.get(i));
                }
            } catch (RuntimeException | Error fault) {
                // If a codec cannot decode a value, only that operation fails.
                part.get(i).fail(fault);
            }
        }
        return again;
    }
}
