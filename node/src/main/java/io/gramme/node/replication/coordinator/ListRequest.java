package io.gramme.node.replication.coordinator;

import io.gramme.node.base.requests.Phases;
import org.jspecify.annotations.Nullable;

/**
 * A client's request for one page of a bucket's keys or of a collection's items.
 *
 * @param limit the maximum number of keys in the page, 1 to 1,000
 * @param r owners that must respond for each partition, or {@code null} for the default
 * @param budgetMillis the remaining time; the page is cut short well before it runs out
 * @param requestId identifies the request in logs
 * @param phases records the timings of a collection's page
 */
public record ListRequest(
        Selection selection,
        ListPosition from,
        int limit,
        Detail detail,
        @Nullable Integer r,
        int budgetMillis,
        String requestId,
        Phases phases) {
    /** What a page holds for each key. */
    public enum Detail {
        NAMES,
        /** The approximate stored size. */
        SIZES,
        /** The siblings and their context. */
        VALUES
    }

    /** Returns a request for another page of the same selection, whose timings are discarded. */
    public ListRequest part(ListPosition position, int itsLimit, int itsBudgetMillis) {
        return new ListRequest(selection, position, itsLimit, detail, r, itsBudgetMillis, requestId, new Phases());
    }
}
