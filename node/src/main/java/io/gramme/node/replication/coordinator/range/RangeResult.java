package io.gramme.node.replication.coordinator.range;

import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.RequestFailure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link RangeQuery}. */
public sealed interface RangeResult {
    /**
     * @param keys in reading order
     * @param next the position from which to continue, or {@code null} at the end of the range
     * @param unreadableKeys the number of keys that were left out as unreadable
     */
    @SuppressWarnings("ArrayRecordComponent") // results are never compared
    record Page(List<ListedKey> keys, byte @Nullable [] next, int unreadableKeys) implements RangeResult {}

    /** Too few owners have filled their name index, so these plain keys must be listed by hash. */
    record NotIndexed() implements RangeResult {}

    record Failed(RequestFailure failure) implements RangeResult {}
}
