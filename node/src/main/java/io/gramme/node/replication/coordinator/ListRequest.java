package io.gramme.node.replication.coordinator;

import org.jspecify.annotations.Nullable;

/**
 * A client's request for one page of a bucket's keys.
 *
 * @param prefix the key prefix; may be empty
 * @param fromHash the ring position to start at, 0 for the beginning
 * @param limit the maximum number of keys in the page, at least 1
 * @param values whether to read each key's value too
 * @param r owners that must respond for each partition, or {@code null} for the default
 * @param budgetMillis the remaining time; the page is cut short well before it runs out
 * @param requestId identifies the request in logs
 */
public record ListRequest(
        byte[] bucket,
        byte[] prefix,
        long fromHash,
        int limit,
        boolean values,
        @Nullable Integer r,
        int budgetMillis,
        String requestId) {}
