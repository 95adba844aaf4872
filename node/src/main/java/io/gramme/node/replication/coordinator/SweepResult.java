package io.gramme.node.replication.coordinator;

import io.gramme.ring.Epoch;
import org.jspecify.annotations.Nullable;

/** The result of one step of a count or a clear: {@link Step} or {@link RequestFailure}. */
public sealed interface SweepResult permits SweepResult.Step, RequestFailure {
    /**
     * The keys that the step counted or deleted.
     *
     * @param keys the number of plain keys
     * @param bytes the approximate size of the records of the keys and items
     * @param unconfirmed the number of further keys whose deletes failed, but may have taken effect
     * @param next the start of the next step, or {@code null} if the sweep is complete
     */
    record Step(
            long keys,
            long items,
            long bytes,
            long unconfirmed,
            @Nullable ListPosition next,
            Epoch epoch) implements SweepResult {}
}
