package io.gramme.node.replication.coordinator;

import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a listing: {@link Page} or {@link RequestFailure}. */
public sealed interface ListResult permits ListResult.Page, RequestFailure {
    /**
     * One page of keys.
     *
     * @param keys in ring order, possibly fewer than requested
     * @param next the first hash that was not scanned, or {@code null} at the end of the ring
     * @param unread the number of omissions: partitions with fewer than R responses, and unreadable keys
     */
    record Page(List<Listed> keys, @Nullable Long next, int unread, Epoch epoch) implements ListResult {
        public Page {
            keys = List.copyOf(keys);
        }
    }

    /**
     * A listed key.
     *
     * @param view its siblings and context, if values were requested
     */
    record Listed(Key key, @Nullable LiveView view) {}
}
