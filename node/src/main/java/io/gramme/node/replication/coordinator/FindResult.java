package io.gramme.node.replication.coordinator;

import io.gramme.node.store.terms.Scalar;
import io.gramme.ring.Epoch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a find in a secondary index: {@link Page} or {@link RequestFailure}. */
public sealed interface FindResult permits FindResult.Page, RequestFailure {
    /**
     * One page of matching keys, in the order of their terms.
     *
     * @param rows possibly fewer than requested, or none, even before the end
     * @param next the position of the next page, or {@code null} at the end
     */
    @SuppressWarnings("ArrayRecordComponent") // pages are never compared
    record Page(List<Row> rows, byte @Nullable [] next, Epoch epoch) implements FindResult {
        public Page {
            rows = List.copyOf(rows);
        }
    }

    /** @param term the key's first matching term, with one scalar for each field of the index */
    record Row(ListResult.ListedKey listed, List<Scalar> term) {}
}
