package io.gramme.node.replication.coordinator.list;

import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListPosition.Order;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.coordinator.UnavailableFeature;
import io.gramme.node.replication.coordinator.range.RangeQuery;
import io.gramme.node.replication.coordinator.range.RangeResult;
import io.gramme.node.replication.coordinator.range.ScanQuorum;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a bucket's keys from the name index. Each partition has a <em>section</em> of plain keys and, if
 * requested, a section of items. The page takes the sections in order, and reads ahead while they are sparse. A section
 * that lacks a quorum is counted and left out, except that a clear's page ends before it. Every page ends before a
 * section that this node is too busy to read.
 *
 * <p>If too few owners have filled their name index, the rest of that section comes from a {@link HashListing}, which
 * skips the keys that were already listed by name. No key is therefore lost or repeated when the order changes.
 *
 * <p>A list of strong keys has one section per partition. They always have names, so it never needs the fallback.
 *
 * <p>Confined to the event loop of the shard that received the request.
 */
public final class BucketListing {
    /** The maximum number of sections that are read concurrently. */
    private static final int MAX_READ_AHEAD = 16;

    /** The same for a page with values, each of whose sections may hold megabytes. */
    private static final int MAX_READ_AHEAD_WITH_VALUES = 4;

    private final Shard shard;
    private final OtherShards otherShards;
    private final Ring ring;
    private final Partitions partitions;
    private final ListRequest request;
    private final Selection.OfBucket selection;
    private final Consumer<ListResult> onListed;
    private final boolean crossesRegions;
    private final long softDeadlineNanos;
    private final long deadlineNanos;
    private final Deque<Section> open = new ArrayDeque<>();
    private final List<ListedKey> results = new ArrayList<>();
    private @Nullable ListPosition nextSection;
    private int sectionsVisited;
    private int omissions;
    private long valueBytes;
    private boolean advancing;
    private boolean finished;

    private static final class Section {
        final ListPosition from;
        final int limit;

        @Nullable
        ListResult result;

        Section(ListPosition from, int limit) {
            this.from = from;
            this.limit = limit;
        }
    }

    private BucketListing(
            Shard shard, OtherShards otherShards, Ring ring, ListRequest request, Consumer<ListResult> onListed) {
        this.shard = shard;
        this.otherShards = otherShards;
        this.ring = ring;
        this.partitions = ring.shape().partitions();
        this.request = request;
        this.selection = (Selection.OfBucket) request.selection();
        this.onListed = onListed;
        this.crossesRegions = ScanQuorum.of(shard, request).regions(ring) != RegionQuorum.LOCAL;
        this.nextSection = request.from();
        long now = shard.nowNanos();
        this.softDeadlineNanos = now + request.budgetMillis() * 500_000L;
        this.deadlineNanos = now + request.budgetMillis() * 1_000_000L;
    }

    /** Lists one page of a {@link Selection.OfBucket}, by name if the cluster's feature level allows it. */
    public static void start(
            Shard shard, OtherShards otherShards, Ring ring, ListRequest request, Consumer<ListResult> onListed) {
        if (((Selection.OfBucket) request.selection()).strong() && !ring.hasStrongKeys()) {
            onListed.accept(UnavailableFeature.strongKeys(ring));
        } else if (ring.level().allows(FeatureLevel.COLLECTIONS)) {
            new BucketListing(shard, otherShards, ring, request, onListed).advance();
        } else if (request.from().order() == Order.HASH && request.from().name().length == 0) {
            new HashListing(shard, otherShards, ring, request, onListed)
                    .start(ring.shape().partitions().count());
        } else {
            String detail = "the cursor needs feature level 4, which this node has not seen yet; retry";
            onListed.accept(RequestFailure.of(Reason.STALE, Outcome.NONE, detail));
        }
    }

    /** Consumes finished sections and starts the next ones. Safe to call reentrantly. */
    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        while (!finished) {
            Section head = open.peekFirst();
            if (head != null && head.result != null) {
                appendSection(open.removeFirst(), head.result);
            } else if (nextSection != null && open.size() < readAhead()) {
                Section section = new Section(nextSection, remainingKeys());
                nextSection = sectionAfter(nextSection);
                open.addLast(section);
                read(section);
            } else {
                break;
            }
        }
        advancing = false;
    }

    private int remainingKeys() {
        return request.limit() - results.size();
    }

    /** The number of sections that are unlikely to overfill the page, estimated from those appended so far. */
    private int readAhead() {
        long fitting = (long) remainingKeys() * sectionsVisited / (results.size() + remainingKeys() / 4 + 1);
        return (int) Math.max(1, Math.min(fitting, maxReadAhead()));
    }

    /** A round trip to another region is long, so such a page reads more sections at once, and smaller ones. */
    private int maxReadAhead() {
        return request.detail() == Detail.VALUES && !crossesRegions ? MAX_READ_AHEAD_WITH_VALUES : MAX_READ_AHEAD;
    }

    /** The start of the section after the given one, or {@code null} at the end of the ring. */
    private @Nullable ListPosition sectionAfter(ListPosition position) {
        int partition = partitions.of(position.hash());
        if (selection.items() && position.order() != Order.ITEMS) {
            return new ListPosition(Order.ITEMS, partitions.firstHash(partition), new byte[0]);
        }
        return partition + 1 < partitions.count() ? ListPosition.atHash(partitions.firstHash(partition + 1)) : null;
    }

    private void read(Section section) {
        ListPosition from = section.from;
        int partition = partitions.of(from.hash());
        long firstHash = partitions.firstHash(partition);
        if (from.order() == Order.HASH && from.hash() != firstHash && !crossesRegions) {
            scanByHash(section, from);
            return;
        }
        boolean items = from.order() == Order.ITEMS;
        NameRange names = items ? NameRange.ofItems(selection.bucket(), selection.prefix()) : selection.keys();
        long maxBytes = ListResult.MAX_VALUE_BYTES * MAX_READ_AHEAD_WITH_VALUES / maxReadAhead();
        RangeQuery query =
                new RangeQuery(partition, from.remainderOf(names), sectionRequest(section, from), true, maxBytes);
        otherShards.readRange(query, result -> {
            if (result instanceof RangeResult.Page page) {
                byte[] position = page.next();
                ListPosition next = position == null
                        ? null
                        : new ListPosition(
                                items ? Order.ITEMS : Order.KEYS, firstHash, names.stripSharedPrefix(position));
                onRead(section, new Page(page.keys(), next, page.unreadableKeys(), ring.epoch()));
            } else if (result instanceof RangeResult.Failed failed) {
                onRead(section, failed.failure());
            } else if (crossesRegions) {
                String detail =
                        "a clear across regions needs the name index, which some owners are still filling; retry later";
                onRead(section, RequestFailure.of(Reason.NOT_ENOUGH_REPLICAS, Outcome.NONE, detail));
            } else if (!finished) {
                scanByHash(section, new ListPosition(Order.HASH, firstHash, from.name()));
            }
        });
    }

    private void scanByHash(Section section, ListPosition from) {
        new HashListing(shard, otherShards, ring, sectionRequest(section, from), result -> onRead(section, result))
                .start(partitions.of(from.hash()) + 1);
    }

    private ListRequest sectionRequest(Section section, ListPosition from) {
        long remainingMillis = (deadlineNanos - shard.nowNanos()) / 1_000_000;
        return request.forPage(from, section.limit, (int) Math.max(1, remainingMillis));
    }

    private void onRead(Section section, ListResult result) {
        section.result = result;
        advance();
    }

    private void appendSection(Section section, ListResult result) {
        ListPosition next = null;
        if (result instanceof Page page) {
            if (page.keys().size() > remainingKeys() && section.limit > remainingKeys()) {
                // The sections before this one have used part of the key limit with which it was read.
                Section smaller = new Section(section.from, remainingKeys());
                open.addFirst(smaller);
                read(smaller);
                return;
            }
            results.addAll(page.keys());
            valueBytes += page.keys().stream().mapToLong(ListedKey::valueBytes).sum();
            omissions += page.omissions();
            next = page.next();
        } else if (request.clearOptions() != null || ((RequestFailure) result).isOverload()) {
            finished = true;
            onListed.accept(sectionsVisited == 0 ? result : new Page(results, section.from, omissions, ring.epoch()));
            return;
        } else {
            omissions++;
        }
        sectionsVisited++;
        ListPosition following = sectionAfter(section.from);
        if (next != null || following == null || isLimitReached()) {
            finish(next != null ? next : following);
        }
    }

    private boolean isLimitReached() {
        return remainingKeys() <= 0
                || valueBytes >= ListResult.MAX_VALUE_BYTES
                || shard.nowNanos() - softDeadlineNanos >= 0;
    }

    private void finish(@Nullable ListPosition next) {
        finished = true;
        onListed.accept(
                omissions >= sectionsVisited && results.isEmpty()
                        ? HashListing.notEnoughReplicas(ring)
                        : new Page(results, next, omissions, ring.epoch()));
    }
}
