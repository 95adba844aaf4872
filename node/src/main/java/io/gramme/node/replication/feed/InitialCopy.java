package io.gramme.node.replication.feed;

import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.ring.Partitions;
import org.jspecify.annotations.Nullable;

/**
 * Lists a feed's keys page by page and has each one read like a noticed key, so that a copied state cannot overtake a
 * newer event. The logs are followed from before the listing began. Confined to the feed's event loop.
 */
final class InitialCopy {
    private static final int PAGE_KEYS = 1_000;
    private static final int BUDGET_MILLIS = 10_000;

    private final FeedPorts ports;
    private final Feed feed;
    private final FeedSelection selection;
    private @Nullable ListPosition position;
    private int failures;
    /** The time at which the last page was delivered and checked. */
    private @Nullable Long checkedNanos;

    InitialCopy(FeedPorts ports, Feed feed, FeedSelection selection, @Nullable ListPosition position) {
        this.ports = ports;
        this.feed = feed;
        this.selection = selection;
        this.position = position;
    }

    /** The position before which all keys have been delivered, or {@code null} at the end. */
    @Nullable
    ListPosition position() {
        return position;
    }

    /** Copies the next page, if there is one. */
    void copyNextPage() {
        if (position == null || feed.isClosed()) {
            return;
        }
        Partitions partitions = feed.ring().shape().partitions();
        ListRequest request = new ListRequest(
                new Selection.OfBucket(selection.bucket(), selection.prefix(), true),
                position,
                PAGE_KEYS,
                ListRequest.Detail.SIZES,
                ListRequest.MAJORITY,
                BUDGET_MILLIS,
                "feed",
                new RequestTimeline());
        ports.coordinator().list(request, result -> onListed(result, partitions));
    }

    private void onListed(ListResult result, Partitions partitions) {
        if (!(result instanceof ListResult.Page page) || page.omissions() > 0) {
            ports.retry(failures++, this::copyNextPage);
            return;
        }
        failures = 0;
        int end = selection.endPartition(partitions);
        ListPosition from = Invariants.checkNotNull(position, "the copy is running");
        ListPosition next = page.next() == null || partitions.of(page.next().hash()) >= end ? null : page.next();
        feed.reads()
                .copy(
                        page.keys().stream()
                                .filter(listed -> partitions.of(listed.key()) < end)
                                .toList(),
                        () -> new CopyCheck(ports, feed, page.keys(), () -> onChecked(next)).start(from, next));
    }

    private void onChecked(@Nullable ListPosition next) {
        if (next == null) {
            checkedNanos = ports.nowNanos();
        } else {
            position = next;
            ports.loop().execute(this::copyNextPage);
        }
        feed.onProgress(true);
    }

    /**
     * Ends the copy once the logs are processed up to its last check. Earlier complete times rest on unchecked logs.
     */
    void onCompleteUntil(long completeUntilNanos) {
        if (checkedNanos != null && completeUntilNanos - checkedNanos >= 0) {
            position = null;
        }
    }
}
