package io.gramme.node.replication.find;

import io.gramme.node.store.terms.Match;
import org.jspecify.annotations.Nullable;

/**
 * A client's request for one page of the keys that match in a secondary index.
 *
 * @param position the {@code next} of the previous page in the same index and direction, or {@code null} for the first
 * @param limit the maximum number of rows, 1 to 1,000
 * @param values whether the rows carry their siblings and contexts
 * @param r the owners that must respond for each partition and key, or {@code null} for the default
 * @param budgetMillis the remaining time; the page is cut short well before it runs out
 * @param caller the client in whose share of the slots the find counts
 */
@SuppressWarnings("ArrayRecordComponent") // requests are never compared
public record FindRequest(
        Match match,
        byte @Nullable [] position,
        int limit,
        boolean values,
        @Nullable Integer r,
        int budgetMillis,
        String requestId,
        String caller) {}
