package io.gramme.chaos.sdk;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Observes the attempts of the SDK's writes, by their request ids. */
final class WriteAttempts {
    private final Consumer<CoverageEvent> coverage;
    private final Map<String, List<Attempt>> attempts = new HashMap<>();
    /** By how many milliseconds each node's clock is ahead of the simulation's. */
    private final Map<URI, Long> offsets = new HashMap<>();
    /** The writes that were retried after a failure, before the failed attempt's time limit had passed. */
    private final Set<String> retriedEarly = new HashSet<>();

    /** @param dueMillis the start time on the simulation's clock; 0 if the node has sent no {@code Gramme-Clock} */
    private record Attempt(boolean hasStartTime, long dueMillis, CompletableFuture<RawAnswer> response) {
        boolean hasSucceeded() {
            return response.isDone()
                    && !response.isCompletedExceptionally()
                    && response.join().status() < 300;
        }
    }

    WriteAttempts(Consumer<CoverageEvent> coverage) {
        this.coverage = coverage;
    }

    void onSent(URI node, RawRequest request, CompletableFuture<RawAnswer> response, LongSupplier millis) {
        response.thenAccept(received -> {
            String clock = received.header("gramme-clock");
            if (clock != null) {
                offsets.put(node, Long.parseLong(clock) - millis.getAsLong());
            }
        });
        Map<String, String> headers = request.headers();
        String id = headers.getOrDefault("Idempotency-Key", headers.get("Gramme-Sequence"));
        if (id == null) {
            return;
        }
        List<Attempt> earlier = attempts.computeIfAbsent(id, _ -> new ArrayList<>());
        if (earlier.stream().anyMatch(attempt -> attempt.hasStartTime && !attempt.response.isDone())) {
            coverage.accept(
                    request.method().equals("PATCH") ? CoverageEvent.SDK_PATCH_HEDGED : CoverageEvent.SDK_PUT_HEDGED);
        }
        // The millisecond allows for rounding.
        if (earlier.stream()
                .anyMatch(attempt -> attempt.response.isDone() && attempt.dueMillis > millis.getAsLong() + 1)) {
            retriedEarly.add(id);
        }
        String startBy = headers.get("Gramme-Start-By");
        Long offset = offsets.get(node);
        long dueMillis = startBy == null || offset == null ? 0 : Long.parseLong(startBy) - offset;
        earlier.add(new Attempt(startBy != null, dueMillis, response));
    }

    /** Whether an attempt of an acknowledged write has neither succeeded nor a start time that has passed. */
    boolean mayStartLater(String id) {
        return retriedEarly.contains(id)
                || attempts.getOrDefault(id, List.of()).stream()
                        .anyMatch(attempt -> !attempt.hasStartTime && !attempt.hasSucceeded());
    }
}
