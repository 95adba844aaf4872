package io.gramme.node.replication.feed;

import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Partitions;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists a feed's keys page by page and has each one read like a noticed key, so that a copied state cannot overtake a
 * newer event. The logs are followed from before the listing began. Confined to the feed's event loop.
 *
 * <p>No list covers several buckets, or both plain and strong keys. A feed with strong keys therefore takes its pages
 * from the {@link CopyCheck} alone. Its position has the whole name, and its hash is the partition's first one plus the
 * number of pages copied from that partition.
 */
final class InitialCopy {
    private static final int PAGE_KEYS = 1_000;
    private static final int BUDGET_MILLIS = 10_000;

    /** The size of a partition is unknown, so it counts as half copied after this many pages. */
    private static final double HALF_PARTITION_PAGES = 10;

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
        if (selection.strong()) {
            compareNextPage(position, partitions);
            return;
        }
        ListRequest request = new ListRequest(
                new Selection.OfBucket(selection.bucket(), selection.prefix(), true),
                position,
                ports.shard().guard().scaled(PAGE_KEYS),
                ListRequest.Detail.SIZES,
                ListRequest.MAJORITY,
                BUDGET_MILLIS,
                "feed",
                new RequestTimeline());
        ports.coordinator().list(request.withCaller(feed.caller()), result -> onListed(result, partitions));
    }

    private void onListed(ListResult result, Partitions partitions) {
        if (!(result instanceof ListResult.Page page) || page.omissions() > 0) {
            ports.background().onBlocked(Task.FEED, BUDGET_MILLIS);
            ports.retry(failures++, this::copyNextPage);
            return;
        }
        failures = 0;
        ports.background().onProgress(Task.FEED);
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

    private void compareNextPage(ListPosition from, Partitions partitions) {
        int partition = partitions.of(from.hash());
        NameRange names = Invariants.checkNotNull(remainderAfter(from.name()), "a position precedes some names");
        CopyCheck.copyPage(ports, feed, partition, names, remainder -> {
            if (remainderAfter(remainder.from()) != null) {
                onChecked(new ListPosition(ListPosition.Order.KEYS, from.hash() + 1, remainder.from()));
            } else {
                boolean isLast = partition + 1 == selection.endPartition(partitions);
                onChecked(isLast ? null : ListPosition.atHash(partitions.firstHash(partition + 1)));
            }
        });
    }

    /** Returns the first range of selected names after a position, or {@code null} at the end of the partition. */
    private @Nullable NameRange remainderAfter(byte[] name) {
        Stream<NameRange> ranges = selection.isCluster()
                ? Stream.of(NameRange.ofAllKeys())
                : Stream.of(
                        NameRange.ofKeys(selection.bucket(), selection.prefix()),
                        NameRange.ofItems(selection.bucket(), selection.prefix()),
                        NameRange.ofStrongKeys(selection.bucket(), selection.prefix()));
        return ranges.map(range -> range.remainderAfter(name))
                .filter(range -> !range.isEmpty())
                .findFirst()
                .orElse(null);
    }

    /** In a feed with strong keys, this grows with every page. */
    double copiedFraction() {
        if (position == null) {
            return 1;
        }
        Partitions partitions = feed.ring().shape().partitions();
        int first = selection.firstPartition(partitions);
        int partition = partitions.of(position.hash());
        long pages = selection.strong() ? position.hash() - partitions.firstHash(partition) : 0;
        return (partition - first + pages / (pages + HALF_PARTITION_PAGES))
                / (selection.endPartition(partitions) - first);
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
