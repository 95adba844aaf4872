package io.gramme.chaos.sdk;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Observes the attempts of the SDK's writes, by their request ids. */
final class WriteAttempts {
    private final Consumer<CoverageEvent> coverage;
    private final Map<String, List<Attempt>> attempts = new HashMap<>();

    private record Attempt(boolean hasStartTime, CompletableFuture<RawAnswer> response) {
        boolean hasSucceeded() {
            return response.isDone()
                    && !response.isCompletedExceptionally()
                    && response.join().status() < 300;
        }
    }

    WriteAttempts(Consumer<CoverageEvent> coverage) {
        this.coverage = coverage;
    }

    void onSent(RawRequest request, CompletableFuture<RawAnswer> response) {
        Map<String, String> headers = request.headers();
        String id = headers.getOrDefault("Idempotency-Key", headers.get("Gramme-Sequence"));
        if (id == null) {
            return;
        }
        List<Attempt> earlier = attempts.computeIfAbsent(id, unused -> new ArrayList<>());
        if (earlier.stream().anyMatch(attempt -> attempt.hasStartTime && !attempt.response.isDone())) {
            coverage.accept(
                    request.method().equals("PATCH") ? CoverageEvent.SDK_PATCH_HEDGED : CoverageEvent.SDK_PUT_HEDGED);
        }
        earlier.add(new Attempt(headers.containsKey("Gramme-Start-By"), response));
    }

    /** Whether an attempt of an acknowledged write has neither succeeded nor a time by which it must start. */
    boolean mayStartLater(String id) {
        return attempts.getOrDefault(id, List.of()).stream()
                .anyMatch(attempt -> !attempt.hasStartTime && !attempt.hasSucceeded());
    }
}
