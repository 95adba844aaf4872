package io.gramme.chaos.sdk;

import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.GrammeException;
import io.gramme.client.InvalidRequestException;
import io.gramme.node.base.runtime.sim.SimLoop;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Tracks the calls in flight, and reports the exceptions that a future would otherwise swallow. */
final class SdkCalls {
    private final Consumer<String> problems;
    private final CoverageCollector coverage;
    private final WriteAttempts attempts = new WriteAttempts(this::count);
    private int inFlight;

    SdkCalls(Consumer<String> problems, CoverageCollector coverage) {
        this.problems = problems;
        this.coverage = coverage;
    }

    <T> void track(CompletableFuture<T> call, Consumer<T> onResult, Consumer<GrammeException> onFailure) {
        inFlight++;
        call.handle((result, error) -> {
                    inFlight--;
                    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
                    if (cause == null) {
                        onResult.accept(result);
                    } else if (cause instanceof GrammeException failure
                            && (!(cause instanceof InvalidRequestException) || precedesSetup(failure))) {
                        onFailure.accept(failure);
                    } else {
                        reportProblem("a valid call failed with " + cause);
                    }
                    return null;
                })
                .exceptionally(e -> {
                    reportProblem("the check of a result failed with " + e);
                    return null;
                });
    }

    /**
     * The applications start before the upgrade, the enabling of strong keys and the merge bucket have reached every
     * node.
     */
    private static boolean precedesSetup(GrammeException failure) {
        return Set.of("older-members", "strong-disabled", "wrong-type")
                .contains(failure.failure().type());
    }

    /** Runs a task after a pause, which counts as a call in flight. */
    void trackPause(SimLoop loop, long nanos, Runnable task) {
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        track(pause, ended -> task.run(), failure -> {});
        loop.schedule(nanos, "sdk", () -> pause.complete(true));
    }

    WriteAttempts attempts() {
        return attempts;
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    void count(CoverageEvent event) {
        coverage.count(event);
    }

    void reportProblem(String text) {
        problems.accept("SDK: " + text);
    }
}
