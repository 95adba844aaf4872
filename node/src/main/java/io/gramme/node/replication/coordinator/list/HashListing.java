package io.gramme.node.replication.coordinator.list;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListPosition.Order;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.coordinator.list.PartitionListing.Candidate;
import io.gramme.node.replication.coordinator.list.PartitionListing.Kind;
import io.gramme.node.replication.coordinator.list.PartitionListing.Merged;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.range.ScanQuorum;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a bucket's plain keys by scanning all keys of the partitions in hash order. It serves clusters
 * below feature level 4, partitions whose name index is not filled yet, and cursors that such a scan issued.
 *
 * <p>It scans partitions in ring order, prefetching a few, and does a quorum read of each key whose headers are
 * inconclusive. It ends when the page is full, the partitions end, or its time or work limit is reached; in the last
 * case the page is short and includes the position to resume from. Confined to the shard's event loop.
 */
final class HashListing {
    /** Partitions scanned concurrently. */
    private static final int MAX_CONCURRENT_SCANS = 4;
    /** Keys read concurrently. */
    private static final int MAX_CONCURRENT_READS = 16;
    /** Maximum scan rounds for one page, over all partitions. */
    private static final int MAX_ROUNDS = 4_096;

    private final Shard shard;
    private final OtherShards otherShards;
    private final ListRequest request;
    private final Consumer<ListResult> onListed;
    private final Selection.OfBucket selection;
    private final NameRange names;
    private final ClusterView view;
    private final Ring ring;
    private final BucketSettings bucket;
    private final long softDeadlineNanos;
    private final long deadlineNanos;
    private final Deque<PartitionListing> open = new ArrayDeque<>();
    private final List<@Nullable ListedKey> results = new ArrayList<>();
    private final Deque<Integer> pendingReads = new ArrayDeque<>();
    private int nextPartition;
    private int endPartition;
    private int rounds;
    private int omissions;
    private int readsInFlight;
    private long valueBytes;
    private int partitionsVisited;
    private @Nullable Long nextHash;
    private boolean scanFinished;
    private boolean advancing;
    private boolean finished;

    HashListing(Shard shard, OtherShards otherShards, Ring ring, ListRequest request, Consumer<ListResult> onListed) {
        this.shard = shard;
        this.otherShards = otherShards;
        this.request = request;
        this.onListed = onListed;
        this.selection = (Selection.OfBucket) request.selection();
        this.names = request.from().remainderOf(NameRange.ofKeys(selection.bucket(), selection.prefix()));
        this.view = shard.ports.views().current();
        this.ring = ring;
        this.bucket = shard.ports.buckets().settings(selection.bucket());
        long now = shard.nowNanos();
        this.softDeadlineNanos = now + request.budgetMillis() * 500_000L;
        this.deadlineNanos = now + request.budgetMillis() * 1_000_000L;
        this.nextPartition = ring.shape().partitions().of(request.from().hash());
    }

    /** @param end the partition before which to stop */
    void start(int end) {
        endPartition = end;
        advance();
    }

    /** Consumes finished scans and starts the next ones. Safe to call reentrantly. */
    private void advance() {
        if (advancing || finished) {
            return;
        }
        advancing = true;
        boolean progressed = true;
        while (progressed && !finished) {
            progressed = step();
        }
        advancing = false;
        if (!finished && scanFinished && readsInFlight == 0 && pendingReads.isEmpty()) {
            finish();
        }
    }

    private boolean step() {
        startReads();
        if (scanFinished || finished) {
            return false;
        }
        startScans();
        PartitionListing head = open.peekFirst();
        if (head == null) {
            scanFinished = true;
            return true;
        }
        if (head.isUnreadable()) {
            open.removeFirst();
            omissions++;
            partitionsVisited++;
            stopIfLimitReached(scanPosition());
            return true;
        }
        if (!head.isReady()) {
            return false;
        }
        appendRound(head, head.merge(shard.ports.clock().wallMillis()));
        return true;
    }

    private void startScans() {
        Partitions partitions = ring.shape().partitions();
        while (open.size() < MAX_CONCURRENT_SCANS && nextPartition < endPartition) {
            int partition = nextPartition++;
            long from = partition == partitions.of(request.from().hash())
                    ? request.from().hash()
                    : partitions.firstHash(partition);
            int[] owners = ring.current(partition).toArray();
            int needed = request.clearOptions() == null
                    ? Quorums.listQuorum(
                            request.quorumIn(ring.current(partition)), bucket, shard.settings, ring, partition)
                    : ownersNeeded(partition);
            PartitionListing listing = new PartitionListing(partition, owners, needed, from);
            open.addLast(listing);
            startRound(listing);
        }
    }

    private int ownersNeeded(int partition) {
        Route route = Invariants.checkNotNull(shard.route(partition), "a ring is never forgotten");
        return new ScanQuorum(request, bucket, shard.settings).ownersNeeded(route);
    }

    private void startRound(PartitionListing listing) {
        rounds++;
        int limit = Math.max(1, request.limit() - results.size());
        Scan scan = new Scan(listing.partition(), listing.from(), limit, selection.bucket(), selection.prefix());
        int round = listing.round();
        for (int owner : listing.owners()) {
            if (owner == view.selfIndex()) {
                otherShards.scan(scan, page -> {
                    if (page == null) {
                        listing.onFailure(owner, round);
                    } else {
                        listing.onPage(owner, round, page);
                    }
                    advance();
                });
            } else {
                sendScan(listing, owner, round, scan);
            }
        }
    }

    private void sendScan(PartitionListing listing, int owner, int round, Scan scan) {
        shard.send(ring, owner, scan, budgetMillis(), new Shard.ReplyCallback() {
            @Override
            public void onReply(Reply reply) {
                try {
                    if (reply instanceof ScanReply scanReply) {
                        listing.onPage(owner, round, ScanPage.decode(scanReply.body(), selection.bucket()));
                    } else {
                        listing.onFailure(owner, round);
                    }
                } catch (MalformedRecordException e) {
                    listing.onFailure(owner, round);
                }
                advance();
            }

            @Override
            public void onFailure(PeerFailure failure) {
                listing.onFailure(owner, round);
                advance();
            }
        });
    }

    private long budgetMillis() {
        return Math.min(shard.settings.replicaTimeoutMillis(), (deadlineNanos - shard.nowNanos()) / 1_000_000);
    }

    /** Adds a round's keys until the page is full. Keys with the same hash are never split across pages. */
    private void appendRound(PartitionListing head, Merged merged) {
        long lastHash = 0;
        for (Candidate candidate : merged.candidates()) {
            if (!names.contains(KeyNames.of(candidate.key()))) {
                continue;
            }
            long hash = candidate.key().hash();
            if (results.size() >= request.limit() && hash != lastHash) {
                stopAt(hash);
                return;
            }
            lastHash = hash;
            if (candidate.kind() == Kind.NEEDS_READ || request.detail() != Detail.NAMES) {
                pendingReads.add(results.size());
            }
            results.add(new ListedKey(candidate.key(), null, 0));
        }
        omissions += merged.hasOmissions() ? 1 : 0;
        if (merged.complete()) {
            open.removeFirst();
            partitionsVisited++;
            stopIfLimitReached(scanPosition());
        } else {
            stopIfLimitReached(merged.next());
            if (!scanFinished) {
                startRound(head);
            }
        }
    }

    /** Returns the current scan position, or {@code null} at the end of the partitions. */
    private @Nullable Long scanPosition() {
        PartitionListing head = open.peekFirst();
        if (head != null) {
            return head.from();
        }
        Partitions partitions = ring.shape().partitions();
        return nextPartition < endPartition ? (Long) partitions.firstHash(nextPartition) : null;
    }

    private void stopIfLimitReached(@Nullable Long hash) {
        boolean limitReached =
                results.size() >= request.limit() || rounds >= MAX_ROUNDS || shard.nowNanos() - softDeadlineNanos >= 0;
        if (limitReached && hash != null) {
            stopAt(hash);
        }
    }

    private void stopAt(long hash) {
        nextHash = hash;
        scanFinished = true;
        open.clear();
    }

    private void startReads() {
        if (valueBytes > ListResult.MAX_VALUE_BYTES
                || (valueBytes > MemoryBudget.SMALL_BYTES && !request.memory().hasRoom())) {
            truncatePage();
        }
        while (!finished && readsInFlight < MAX_CONCURRENT_READS && !pendingReads.isEmpty()) {
            int index = pendingReads.removeFirst();
            ListedKey listed = results.get(index);
            long remainingMillis = (deadlineNanos - shard.nowNanos()) / 1_000_000;
            if (listed == null || remainingMillis <= 0) {
                omit(index);
                continue;
            }
            readsInFlight++;
            // As in a range, hints must not count.
            int owners = ownersNeeded(ring.partition(listed.key()));
            ReadRequest read = new ReadRequest(
                    listed.key(),
                    request.quorumIn(ring.ownersOf(listed.key())),
                    owners,
                    Deadline.after(remainingMillis),
                    false,
                    null,
                    request.requestId());
            otherShards.coordinator().execute(read.withRegions(RegionQuorum.LOCAL), result -> {
                readsInFlight--;
                onRead(index, result);
                advance();
            });
        }
    }

    /** Ends the page before the first key whose value was not yet requested, because of the byte limit. */
    private void truncatePage() {
        while (!pendingReads.isEmpty()) {
            int index = pendingReads.removeFirst();
            ListedKey listed = results.get(index);
            ListedKey before = index == 0 ? null : results.get(index - 1);
            boolean splitsHash = listed != null
                    && before != null
                    && before.key().hash() == listed.key().hash();
            if (listed != null && !splitsHash) {
                pendingReads.clear();
                results.subList(index, results.size()).clear();
                stopAt(listed.key().hash());
                return;
            }
            omit(index);
        }
    }

    private void onRead(int index, ReadResult result) {
        ListedKey listed = results.get(index);
        if (result instanceof RequestFailure failure && failure.isOverload() && !finished) {
            finished = true;
            onListed.accept(failure);
        } else if (result instanceof RequestFailure || listed == null) {
            omit(index);
        } else {
            ListedKey read = ListedKey.ofRead(listed.key(), result, request);
            results.set(index, read);
            long bytes = read == null ? 0 : read.valueBytes();
            valueBytes += bytes;
            request.memory().add(bytes);
        }
    }

    /** Omits a key whose existence could not be determined. */
    private void omit(int index) {
        results.set(index, null);
        omissions++;
    }

    private void finish() {
        finished = true;
        List<ListedKey> keys = new ArrayList<>();
        for (ListedKey listed : results) {
            if (listed != null) {
                keys.add(listed);
            }
        }
        if (partitionsVisited > 0 && omissions >= partitionsVisited && keys.isEmpty()) {
            onListed.accept(notEnoughReplicas(ring));
        } else {
            ListPosition position = nextHash == null
                    ? null
                    : new ListPosition(Order.HASH, nextHash, request.from().name());
            onListed.accept(new ListResult.Page(keys, position, omissions, ring.epoch()));
        }
    }

    static RequestFailure notEnoughReplicas(Ring ring) {
        String detail = "too few owners responded for every partition of this page";
        return new RequestFailure(
                Reason.NOT_ENOUGH_REPLICAS, 0, 0, List.of(), Outcome.NONE, detail, null, null, 500, ring.epoch());
    }
}
