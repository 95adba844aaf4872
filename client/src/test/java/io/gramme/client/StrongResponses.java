package io.gramme.client;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The responses of the strong routes, for a {@link ScriptedCluster}. */
final class StrongResponses {
    private StrongResponses() {}

    static ScriptedResult written(long version) {
        return value(204, version, "");
    }

    static ScriptedResult value(long version, String body) {
        return value(200, version, body);
    }

    private static ScriptedResult value(int status, long version, String body) {
        return ScriptedResult.response(
                1, status, Map.of("gramme-version", "" + version, "etag", "\"e" + version + "\""), body);
    }

    static ScriptedResult absent() {
        return ScriptedResult.response(1, 404, Map.of("etag", "\"absent\""), "");
    }

    static String problem(String type, String outcome) {
        return "{\"type\":\"https://gramme.io/problems/%s\",\"outcome\":\"%s\"}".formatted(type, outcome);
    }

    static ScriptedResult failed(int status, String type, String outcome) {
        return ScriptedResult.response(1, status, Map.of(), problem(type, outcome));
    }

    static ScriptedResult preconditionFailed() {
        return failed(412, "precondition-failed", "none");
    }

    static ScriptedResult tooLate(long version, String outcome) {
        return ScriptedResult.response(1, 409, Map.of("gramme-version", "" + version), problem("too-late", outcome));
    }

    static ScriptedResult delayed(long millis, ScriptedResult response) {
        return new ScriptedResult(millis, response.answer(), response.failure());
    }

    /** Returns the request id, the {@code since} and the repeat mark of each change that was sent. */
    static List<String> sentIdentities(ScriptedCluster cluster) {
        return cluster.wire.dataRequests().stream()
                .map(sent -> sent.request().headers())
                .filter(headers -> headers.containsKey("Idempotency-Key"))
                .map(headers -> headers.get("Idempotency-Key") + " " + headers.get("Gramme-Since")
                        + ("true".equals(headers.get("Gramme-Repeat")) ? " repeat" : ""))
                .toList();
    }

    /** Runs a call that must fail, and returns its failure. */
    static Throwable failure(ScriptedCluster cluster, CompletableFuture<?> call) {
        Throwable failure =
                cluster.wire.run(call).handle((value, thrown) -> thrown).getNow(null);
        if (failure == null) {
            throw new AssertionError("the call did not fail: " + call);
        }
        return Bucket.cause(failure);
    }

    /** Runs a call that must succeed, and returns its result. */
    static <T> T result(ScriptedCluster cluster, CompletableFuture<T> call) {
        if (!cluster.wire.run(call).isDone()) {
            throw new AssertionError("the call never completes");
        }
        return call.join();
    }

    static void advance(ScriptedCluster cluster, long millis) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        cluster.wire.after(Duration.ofMillis(millis), () -> elapsed.complete(null));
        cluster.wire.run(elapsed);
    }
}
