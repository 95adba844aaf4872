package io.gramme.node.base.isolation;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.ring.Key;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an exception within the work that threw it. A broken invariant passes, and stops the node. Confined to the
 * shard's event loop.
 */
public interface KeyGuard {
    /** Lets every exception pass. */
    KeyGuard NONE = new KeyGuard() {};

    /** Marks an exception that is a signal to a caller further up, and so passes every guard. */
    interface Signal {}

    /**
     * Runs a step that leaves no shared state half changed if it throws.
     *
     * @param ifFailed returned if the step throws, or is skipped because it threw recently
     */
    default <T extends @Nullable Object> T attempt(Work work, Key key, Supplier<T> step, T ifFailed) {
        return step.get();
    }

    /** Like {@link #attempt}, with {@code null} for a failure. */
    default <T> @Nullable T attemptOrNull(Work work, Key key, Supplier<? extends @Nullable T> step) {
        return attempt(work, key, () -> Optional.<T>ofNullable(step.get()), Optional.<T>empty())
                .orElse(null);
    }

    /** Like {@link #attempt}, for a step without a result. Returns whether it completed. */
    default boolean tryRun(Work work, Key key, Runnable step) {
        return attempt(
                work,
                key,
                () -> {
                    step.run();
                    return true;
                },
                false);
    }

    /** Runs a callback whose caller cannot handle a failure. The {@linkplain #onFailure listeners} clean up. */
    default void contain(Work work, @Nullable Key key, Runnable task) {
        task.run();
    }

    /** Reports a failure that is an expected outcome and not an exception. */
    default void report(Work work, Key key, String cause) {}

    /** Whether this work has failed recently for the key's current record. */
    default boolean hasFailed(Work work, Key key) {
        return false;
    }

    /** Reports that the stored bytes of a live record cannot be read, so that the record is repaired. */
    default void reportDamage(Key key, String reason) {}

    /** Forgets a key's failures, because it has a new record. */
    default void onChanged(Key key) {}

    /** Adds a listener for exceptions. It may be called in the middle of other work, and must only schedule tasks. */
    default void onFailure(BiConsumer<Work, @Nullable Key> listener) {}

    /**
     * Returns the size of a page, a batch or a queue, which is the given one except in the simulator. That lowers it to
     * as little as 1, so that a few keys reach the code between two pages. A size always gets the same result.
     */
    default int scaled(int size) {
        return size;
    }

    /** Returns timers whose tasks are contained. */
    default Timers around(Timers timers) {
        return (delayMillis, task) -> timers.schedule(delayMillis, () -> contain(Work.TASK, null, task));
    }

    /** Returns an executor of this guard's loop whose tasks are contained. */
    default SerialExecutor around(SerialExecutor loop) {
        return new SerialExecutor() {
            @Override
            public void execute(Runnable task) {
                loop.execute(() -> contain(Work.TASK, null, task));
            }

            @Override
            public void executeAfterIo(Runnable task) {
                loop.executeAfterIo(() -> contain(Work.TASK, null, task));
            }
        };
    }
}
