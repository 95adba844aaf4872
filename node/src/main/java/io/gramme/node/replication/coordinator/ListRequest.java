package io.gramme.node.replication.coordinator;

import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.ring.ReplicaSet;
import org.jspecify.annotations.Nullable;

/**
 * A client's request for one page of a bucket's keys or of a collection's items.
 *
 * @param limit the maximum number of keys in the page, 1 to 1,000
 * @param r owners that must respond for each partition, {@link #MAJORITY}, or {@code null} for the default
 * @param budgetMillis the remaining time; the page is cut short well before it runs out
 * @param requestId identifies the request in logs
 * @param timeline records the timings of a collection's page
 * @param clearOptions the quorum of a clear's deletes, or {@code null} for any other list. The page then covers the
 *     owners and regions of that quorum, and includes {@linkplain ListResult.ListedKey#isDeleted deleted keys} that
 *     some of them still hold
 * @param memory counts the page's values, and those read ahead; {@link Coordinator#list} sets and releases it
 * @param caller the client in whose share of the slots the list counts, or an empty string for a node
 */
public record ListRequest(
        Selection selection,
        ListPosition from,
        int limit,
        Detail detail,
        @Nullable Integer r,
        int budgetMillis,
        String requestId,
        RequestTimeline timeline,
        WriteRequest.@Nullable Options clearOptions,
        MemoryHold memory,
        String caller) {
    /** The R that denotes a majority of each replica set, whatever its size and the PR of the bucket or node. */
    public static final int MAJORITY = -1;

    /** Creates a node's own request, which is not part of a clear. */
    public ListRequest(
            Selection selection,
            ListPosition from,
            int limit,
            Detail detail,
            @Nullable Integer r,
            int budgetMillis,
            String requestId,
            RequestTimeline timeline) {
        this(selection, from, limit, detail, r, budgetMillis, requestId, timeline, null, MemoryHold.untracked(), "");
    }

    /** What a page holds for each key. */
    public enum Detail {
        NAMES,
        /** The approximate stored size. */
        SIZES,
        /** The siblings and their context. */
        VALUES
    }

    /** Returns a request for another page of the same selection, whose timings are discarded. */
    public ListRequest forPage(ListPosition position, int newLimit, int newBudgetMillis) {
        return new ListRequest(
                selection,
                position,
                newLimit,
                detail,
                r,
                newBudgetMillis,
                requestId,
                new RequestTimeline(),
                clearOptions,
                memory,
                caller);
    }

    public boolean needsMajority() {
        return r != null && r == MAJORITY;
    }

    /** Returns the R for one replica set, or {@code null} for the default. */
    public @Nullable Integer quorumIn(ReplicaSet owners) {
        return needsMajority() ? Integer.valueOf(owners.size() / 2 + 1) : r;
    }

    public ListRequest withBudget(int millis) {
        return new ListRequest(
                selection, from, limit, detail, r, millis, requestId, timeline, clearOptions, memory, caller);
    }

    public ListRequest withMemory(MemoryHold hold) {
        return new ListRequest(
                selection, from, limit, detail, r, budgetMillis, requestId, timeline, clearOptions, hold, caller);
    }

    public ListRequest withCaller(String name) {
        return new ListRequest(
                selection, from, limit, detail, r, budgetMillis, requestId, timeline, clearOptions, memory, name);
    }

    public ListRequest forClear(WriteRequest.Options deleteOptions) {
        return new ListRequest(
                selection, from, limit, detail, r, budgetMillis, requestId, timeline, deleteOptions, memory, caller);
    }
}
