package io.gramme.client;

import io.gramme.client.VirtualWire.Fate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The responses of the strong routes, for a {@link ScriptedCluster}. */
final class StrongResponses {
    private StrongResponses() {}

    static Fate written(long version) {
        return value(204, version, "");
    }

    static Fate value(long version, String body) {
        return value(200, version, body);
    }

    private static Fate value(int status, long version, String body) {
        return Fate.response(1, status, Map.of("gramme-version", "" + version, "etag", "\"e" + version + "\""), body);
    }

    static Fate absent() {
        return Fate.response(1, 404, Map.of("etag", "\"absent\""), "");
    }

    static String problem(String type, String outcome) {
        return "{\"type\":\"https://gramme.io/problems/%s\",\"outcome\":\"%s\"}".formatted(type, outcome);
    }

    static Fate failed(int status, String type, String outcome) {
        return Fate.response(1, status, Map.of(), problem(type, outcome));
    }

    static Fate refused() {
        return failed(412, "precondition-failed", "none");
    }

    static Fate tooLate(long version, String outcome) {
        return Fate.response(1, 409, Map.of("gramme-version", "" + version), problem("too-late", outcome));
    }

    static Fate after(long millis, Fate response) {
        return new Fate(millis, response.answer(), response.failure());
    }

    /** Returns the request id, the {@code since} and the repeat mark of each change that was sent. */
    static List<String> identities(ScriptedCluster cluster) {
        return cluster.wire.data().stream()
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

    static void pass(ScriptedCluster cluster, long millis) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        cluster.wire.after(Duration.ofMillis(millis), () -> over.complete(null));
        cluster.wire.run(over);
    }
}
