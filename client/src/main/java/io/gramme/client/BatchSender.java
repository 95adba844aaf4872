package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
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
 * <p>A request has at most one operation for each strong key. A change may have to be sent again after its result, and
 * a later operation in the same request would then have overtaken it.
 *
 * <p>A request has a limited number of patches for each key, because each of them leaves a receipt in the document
 * until its sender is used again. A patch that may have to be sent again as its {@linkplain PatchFallbacks fallback} is
 * the last operation on its key.
 *
 * <p>{@code Gramme-Repeat} applies to a whole request, so patches that repeat an earlier call get requests of their
 * own.
 *
 * <p>A get that fails with 503 or 504 is sent again until the request timeout has passed, unless it would then
 * follow a later operation on its key. So is a change other than a patch that was refused as overloaded, if no attempt
 * can have had an effect.
 *
 * @param hasSharedIds whether the application chose the request id of any write
 */
record BatchSender(CallExecutor calls, boolean hasSharedIds) {
    private static final String BODY_PREFIX = "{\"operations\":[";
    private static final String BODY_SUFFIX = "]}";
    /** The bytes available for operations in the largest body that a node accepts. */
    static final int MAX_OPERATIONS_BYTES = (16 << 20) - BODY_PREFIX.length() - BODY_SUFFIX.length();
    /** The size at which a batch is split, so that each request fits into a timeout that suits single values. */
    private static final int MAX_PART_BYTES = 1 << 20;

    static final int MAX_PATCHES_PER_KEY = 64;

    /** The {@code number}th request in a row that follows refused operations. None starts after the deadline. */
    private record Retry(int number, long deadlineNanos) {}

    /** The operations to send again. {@code retry} is {@code null} unless some of them were refused. */
    private record Resend(
            List<BatchOperation> operations, @Nullable Retry retry) {}

    CompletableFuture<Void> send(List<BatchOperation> operations) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        send(operations, null, done);
        return done;
    }

    private void send(List<BatchOperation> operations, @Nullable Retry retry, CompletableFuture<Void> done) {
        List<BatchOperation> part = new ArrayList<>();
        List<BatchOperation> deferred = new ArrayList<>();
        Map<Key, Integer> patchCounts = new HashMap<>();
        long bytes = 0;
        boolean isFull = false;
        Set<Key> waitingKeys = new HashSet<>();
        chooseForms(operations);
        String repeatHeader = operations.isEmpty() ? null : repeatHeaderOf(operations.get(0));
        for (BatchOperation operation : operations) {
            boolean isEligible = !waitingKeys.contains(operation.key());
            if (operation instanceof StrongBatchOperation<?>
                    || (operation instanceof PatchBatchOperation patch && patch.mayNeedFallback())) {
                waitingKeys.add(operation.key());
            }
            isFull |= isEligible
                    && operation instanceof PatchBatchOperation
                    && patchCounts.merge(operation.key(), 1, Integer::sum) > MAX_PATCHES_PER_KEY;
            isFull |= !part.isEmpty() && !Objects.equals(repeatHeader, repeatHeaderOf(operation));
            bytes += isEligible ? operation.bytes() : 0;
            (isEligible && !isFull && (part.isEmpty() || bytes <= MAX_PART_BYTES) ? part : deferred).add(operation);
        }
        long nowNanos = calls.requests().wire().nanos();
        long firstNanos = part.stream()
                .map(BatchSender::earlierCallNanos)
                .filter(Objects::nonNull)
                .reduce(nowNanos, Math::min);
        Supplier<Call> repeat = () -> call(part, true).asRepeat(calls.requests().repeatHeaderValue(firstNanos));
        CompletableFuture<?> patchesDone =
                patchCounts.isEmpty() ? CompletableFuture.completedFuture(null) : startPatches(part, nowNanos);
        long deadlineNanos = patchCounts.isEmpty()
                ? calls.requests().deadlineNanos()
                : calls.requests().patchDeadlineNanos(nowNanos);
        Retry next = retry == null
                ? new Retry(1, calls.requests().deadlineNanos())
                : new Retry(retry.number + 1, retry.deadlineNanos);
        calls.send(
                        "batch",
                        null,
                        repeatHeader == null ? call(part, false) : repeat.get(),
                        new CallExecutor.Retries(repeat, deadlineNanos),
                        response -> parseResults(response, part.size()))
                .thenCompose(results -> deliver(part, results, next))
                .thenCompose(unfinished -> patchesDone.handle((ignored, patchFailure) -> unfinished))
                .whenComplete((resend, failure) -> {
                    if (failure != null) {
                        fail(part, deferred, Bucket.cause(failure));
                        done.completeExceptionally(failure);
                    } else if (resend.operations.isEmpty() && deferred.isEmpty()) {
                        done.complete(null);
                    } else {
                        resend.operations.addAll(deferred);
                        send(resend.operations, resend.retry, done);
                    }
                });
    }

    private void fail(List<BatchOperation> sent, List<BatchOperation> unsent, Throwable failure) {
        sent.forEach(operation -> calls.nearCaches().onEnd(operation, null));
        sent.forEach(operation -> operation.fail(failure));
        unsent.forEach(operation -> operation.fail(unsentFailure(failure)));
    }

    private static void chooseForms(List<BatchOperation> operations) {
        for (BatchOperation operation : operations) {
            if (operation instanceof PatchBatchOperation patch) {
                patch.chooseForm();
            }
        }
    }

    private static @Nullable Long earlierCallNanos(BatchOperation operation) {
        return operation instanceof PatchBatchOperation patch ? patch.earlierCallStartNanos() : null;
    }

    private @Nullable String repeatHeaderOf(BatchOperation operation) {
        Long earlierNanos = earlierCallNanos(operation);
        return earlierNanos == null ? null : calls.requests().repeatHeaderValue(earlierNanos);
    }

    /** Prepares the patches of a request, and returns a future that completes once all of them have their results. */
    private static CompletableFuture<?> startPatches(List<BatchOperation> part, long nowNanos) {
        List<CompletableFuture<?>> results = new ArrayList<>();
        // For each key, whether all its later operations are patches that commute.
        Map<Key, Boolean> laterCommuteByKey = new HashMap<>();
        for (int i = part.size() - 1; i >= 0; i--) {
            BatchOperation operation = part.get(i);
            Boolean laterOnesCommute = laterCommuteByKey.get(operation.key());
            boolean commutes = false;
            if (operation instanceof PatchBatchOperation patch) {
                commutes = patch.commutes() && (laterOnesCommute == null || laterOnesCommute);
                results.add(patch.start(nowNanos, laterOnesCommute == null || commutes));
            }
            if (!(operation instanceof StrongBatchOperation<?>)) {
                laterCommuteByKey.put(operation.key(), commutes);
            }
        }
        return CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0]));
    }

    /** Returns the failure of an operation that was not part of the failed request. */
    private static Throwable unsentFailure(Throwable failure) {
        return failure instanceof GrammeException grammeFailure && grammeFailure.outcome() != Outcome.NONE
                ? RequestDispatcher.withOutcome(grammeFailure, Outcome.NONE)
                : failure;
    }

    private Call call(List<BatchOperation> part, boolean isRepeat) {
        Map<String, String> headers = new HashMap<>(calls.requests().settings().commonHeaders());
        headers.put("Content-Type", "application/json");
        headers.put("Accept", "application/json");
        if (hasSharedIds) {
            headers.put(Call.SHARED_ID_HEADER, "true");
        }
        String body = part.stream()
                .map(operation -> operation.json(isRepeat))
                .collect(Collectors.joining(",", BODY_PREFIX, BODY_SUFFIX));
        return new Call("POST", Paths.BATCH, "", headers, body.getBytes(StandardCharsets.UTF_8), null);
    }

    private record Results(List<Json> entries, FinalResponse response) {}

    private static Results parseResults(FinalResponse response, int expectedCount) {
        if (response.raw().status() != 200) {
            throw response.exception();
        }
        List<Json> results = BatchResults.parse(response.raw());
        if (results.size() != expectedCount) {
            throw new TransportException(Failure.local(
                            "bad-answer",
                            "the number of results does not match the number of operations",
                            Outcome.UNKNOWN,
                            true)
                    .withNode(response.node()));
        }
        return new Results(results, response);
    }

    /** Returns the positions of the operations that another attempt may serve, and that no later one has overtaken. */
    private static BitSet refused(List<BatchOperation> part, Results results, boolean mayResendChanges) {
        BitSet refused = new BitSet();
        Set<Key> overtakenKeys = new HashSet<>();
        for (int i = part.size() - 1; i >= 0; i--) {
            Json result = results.entries.get(i);
            BatchOperation operation = part.get(i);
            boolean isRefused = operation.isRead()
                    ? ErrorMapper.mayLackQuorum(BatchResults.status(result))
                    : mayResendChanges
                            && !(operation instanceof PatchBatchOperation)
                            && BatchResults.isOverloaded(result);
            if (isRefused) {
                refused.set(i, !overtakenKeys.contains(operation.key()));
            } else {
                overtakenKeys.add(operation.key());
            }
        }
        return refused;
    }

    /** Delivers the results, and returns the operations that must be sent again, after the pause for refused ones. */
    private CompletableFuture<Resend> deliver(List<BatchOperation> part, Results results, Retry next) {
        RequestDispatcher requests = calls.requests();
        long remainingNanos = next.deadlineNanos - requests.wire().nanos();
        long elapsedNanos = requests.settings().requestTimeout().toNanos() - remainingNanos;
        // A new request would not carry the uncertainty of an earlier attempt.
        boolean mayResendChanges =
                results.response.earlierOutcome() == Outcome.NONE && elapsedNanos < SenderPool.RETRY_WINDOW.toNanos();
        BitSet refused = refused(part, results, mayResendChanges);
        Integer limit = requests.settings().attemptLimit();
        if (!refused.isEmpty() && (limit == null || next.number < limit)) {
            boolean isOverloaded =
                    refused.stream().mapToObj(results.entries::get).anyMatch(BatchResults::isOverloaded);
            Duration pause = isOverloaded
                    ? new OverloadPauses(requests).take(next.number, null)
                    : requests.backoff()
                            .delayBefore(next.number, requests.wire().random());
            if (pause.toNanos() < remainingNanos
                    && (isOverloaded || requests.retryBudget().tryAcquire())) {
                Resend resend = new Resend(deliverExcept(part, results, refused), next);
                return calls.onUserExecutor(requests.completeAfter(pause)).thenApply(elapsed -> resend);
            }
        }
        return CompletableFuture.completedFuture(new Resend(deliverExcept(part, results, new BitSet()), null));
    }

    private List<BatchOperation> deliverExcept(List<BatchOperation> part, Results results, BitSet retried) {
        List<BatchOperation> toResend = new ArrayList<>();
        RegionRouter regions = calls.requests().regions();
        for (int i = 0; i < part.size(); i++) {
            if (regions.mayFailOver() && ErrorMapper.mayLackQuorum(BatchResults.status(results.entries.get(i)))) {
                regions.onFailure(regions.nodes());
            }
            try {
                calls.nearCaches().onEnd(part.get(i), results.entries.get(i));
                if (retried.get(i) || !part.get(i).onResult(results.entries.get(i), results.response)) {
                    toResend.add(part.get(i));
                }
            } catch (RuntimeException | Error e) {
                // If a codec cannot decode a value, only that operation fails.
                part.get(i).fail(e);
            }
        }
        return toResend;
    }
}
