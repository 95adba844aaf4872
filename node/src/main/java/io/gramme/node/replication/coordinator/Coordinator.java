package io.gramme.node.replication.coordinator;

import io.gramme.ring.Key;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes client reads and writes for any key. It may be called on any shard's event loop; the callback runs on the
 * same loop, exactly once, within the request's time budget. Expected failures are returned as results, not thrown.
 */
public interface Coordinator {
    /** Executes a request for one key, such as a {@link ReadRequest} or a {@link WriteRequest}. */
    <R> void execute(KeyRequest<R> request, Consumer<R> onResult);

    /**
     * Opens a wait for a key, which the caller must close. Returns {@code null} if the caller has to poll instead.
     *
     * @param onWake runs on the caller's loop, possibly even after the wait is closed
     */
    default @Nullable KeyWait openWait(Key key, Runnable onWake) {
        return null;
    }

    /** Lists one page of a bucket's keys or of a collection's items. */
    void list(ListRequest request, Consumer<ListResult> onResult);

    /**
     * Queries every replica of a key for its stored state, for diagnostics. Changes nothing.
     *
     * @param onExplained receives {@code null} if no ring is known yet
     */
    void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained);
}
