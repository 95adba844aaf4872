package io.gramme.backup.agent;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores a generation's objects one after another, so that a commit follows everything that it names. A failed upload
 * is repeated under the same name until it succeeds, so a lost response does no harm, even in a write-once store.
 */
final class Uploads {
    /** @param task is created when the earlier uploads have finished */
    private record Upload<T>(Supplier<AgentPorts.StoreTask<T>> task, Consumer<T> onDone) {}

    private final AgentContext context;
    private final Runnable onAdvanced;
    private final Deque<Upload<?>> queue = new ArrayDeque<>();
    private boolean running;
    private boolean cancelled;
    private long retryMillis;
    private long startedMillis;
    private @Nullable String problem;

    Uploads(AgentContext context, Runnable onAdvanced) {
        this.context = context;
        this.onAdvanced = onAdvanced;
        this.retryMillis = context.now();
    }

    <T> void add(Supplier<AgentPorts.StoreTask<T>> task, Consumer<T> onDone) {
        queue.add(new Upload<>(task, onDone));
        proceed();
    }

    int size() {
        return queue.size();
    }

    /** Why the last attempt failed, or that this one hangs. */
    @Nullable
    String problem() {
        boolean hangs =
                running && context.now() - startedMillis >= context.settings().stallMillis();
        return problem == null && hangs
                ? "an upload to " + context.repository().location() + " does not finish"
                : problem;
    }

    void cancel() {
        cancelled = true;
        queue.clear();
    }

    void proceed() {
        if (!running && !queue.isEmpty() && context.now() >= retryMillis) {
            start(queue.element());
        }
    }

    private <T> void start(Upload<T> upload) {
        running = true;
        startedMillis = context.now();
        context.ports().run(upload.task.get(), result -> onDone(upload, result), failure -> {
            running = false;
            retryMillis = context.now() + context.settings().pollMillis();
            if (problem == null && !cancelled) {
                context.ports().log("An upload failed and will be repeated: " + failure.getMessage());
            }
            problem = "cannot write to " + context.repository().location() + ": " + failure.getMessage();
        });
    }

    private <T> void onDone(Upload<T> upload, T result) {
        if (cancelled) {
            return;
        } else if (problem != null) {
            context.ports().log("Uploads succeed again.");
            problem = null;
        }
        queue.remove();
        upload.onDone.accept(result);
        running = false;
        proceed();
        onAdvanced.run();
    }
}
