package io.gramme.node.replication.coordinator.list;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.Scanned;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListPosition.Order;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.Listed;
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
 * Builds one page of a bucket's plain keys by walking all keys of the partitions in hash order. It serves clusters below
 * feature level 4, partitions whose name index is not filled yet, and cursors that such a walk issued.
 *
 * <p>It scans partitions in ring order, prefetching a few, and does a quorum read of each key whose headers are
 * inconclusive. It ends when the page is full, the partitions end, or its time or work limit is reached; in the last
 * case the page is short and includes the position to resume from. Confined to the shard's event loop.
 */
final class HashListing {
    /** Partitions scanned concurrently. */
    private static final int AHEAD = 4;
    /** Keys read concurrently. */
    private static final int READS = 16;
    /** Soft limit on the value bytes in one page; reads already in flight may exceed it. */
    private static final long MAX_VALUE_BYTES = 8L << 20;
    /** Maximum scan rounds for one page, over all partitions. */
    private static final int MAX_ROUNDS = 4_096;

    private final Shard shard;
    private final OtherShards neighbours;
    private final ListRequest request;
    private final Consumer<ListResult> onListed;
    private final Selection.OfBucket selection;
    private final NameRange names;
    private final ClusterView view;
    private final Ring ring;
    private final BucketSettings bucket;
    private final long stopNanos;
    private final long deadlineNanos;
    private final Deque<PartitionListing> open = new ArrayDeque<>();
    private final List<@Nullable Listed> results = new ArrayList<>();
    private final Deque<Integer> unread = new ArrayDeque<>();
    private int nextPartition;
    private int endPartition;
    private int rounds;
    private int holes;
    private int reading;
    private long valueBytes;
    private int visited;
    private @Nullable Long next;
    private boolean walked;
    private boolean advancing;
    private boolean over;

    HashListing(Shard shard, OtherShards neighbours, Ring ring, ListRequest request, Consumer<ListResult> onListed) {
        this.shard = shard;
        this.neighbours = neighbours;
        this.request = request;
        this.onListed = onListed;
        this.selection = (Selection.OfBucket) request.selection();
        this.names = request.from().remainderOf(NameRange.ofKeys(selection.bucket(), selection.prefix()));
        this.view = shard.ports.views().current();
        this.ring = ring;
        this.bucket = shard.ports.buckets().settings(selection.bucket());
        long now = shard.nowNanos();
        this.stopNanos = now + request.budgetMillis() * 500_000L;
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
        if (advancing || over) {
            return;
        }
        advancing = true;
        boolean moved = true;
        while (moved && !over) {
            moved = walk();
        }
        advancing = false;
        if (!over && walked && reading == 0 && unread.isEmpty()) {
            finish();
        }
    }

    private boolean walk() {
        readMore();
        if (walked) {
            return false;
        }
        openMore();
        PartitionListing head = open.peekFirst();
        if (head == null) {
            walked = true;
            return true;
        }
        if (head.isUnreadable()) {
            open.removeFirst();
            holes++;
            visited++;
            stopWhenSpent(openedFrom());
            return true;
        }
        if (!head.isReady()) {
            return false;
        }
        take(head, head.merge(shard.ports.clock().wallMillis()));
        return true;
    }

    private void openMore() {
        Partitions partitions = ring.shape().partitions();
        while (open.size() < AHEAD && nextPartition < endPartition) {
            int partition = nextPartition++;
            long from = partition == partitions.of(request.from().hash())
                    ? request.from().hash()
                    : partitions.firstHash(partition);
            int[] owners = ring.current(partition).toArray();
            int needed = request.clearing() == null
                    ? Quorums.listing(
                            request.quorumIn(ring.current(partition)), bucket, shard.settings, ring, partition)
                    : ownersNeeded(partition);
            PartitionListing listing = new PartitionListing(partition, owners, needed, from);
            open.addLast(listing);
            startRound(listing);
        }
    }

    private int ownersNeeded(int partition) {
        Route route = Invariants.present(shard.route(partition), "a ring is never forgotten");
        return new ScanQuorum(request, bucket, shard.settings).owners(route);
    }

    private void startRound(PartitionListing listing) {
        rounds++;
        int limit = Math.max(1, request.limit() - results.size());
        Scan scan = new Scan(listing.partition(), listing.from(), limit, selection.bucket(), selection.prefix());
        int round = listing.round();
        for (int owner : listing.owners()) {
            if (owner == view.selfIndex()) {
                neighbours.scan(scan, page -> {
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
        shard.send(ring, owner, scan, budgetMillis(), new Shard.OnAnswer() {
            @Override
            public void onReply(Reply reply) {
                try {
                    if (reply instanceof Scanned scanned) {
                        listing.onPage(owner, round, ScanPage.decode(scanned.body(), selection.bucket()));
                    } else {
                        listing.onFailure(owner, round);
                    }
                } catch (MalformedRecordException malformed) {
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
        return Math.min(shard.settings.replicaMillis(), (deadlineNanos - shard.nowNanos()) / 1_000_000);
    }

    /** Adds a round's keys until the page is full. Keys with the same hash are never split across pages. */
    private void take(PartitionListing head, Merged merged) {
        long last = 0;
        for (Candidate candidate : merged.candidates()) {
            if (!names.contains(KeyNames.of(candidate.key()))) {
                continue;
            }
            long hash = candidate.key().hash();
            if (results.size() >= request.limit() && hash != last) {
                stop(hash);
                return;
            }
            last = hash;
            if (candidate.kind() == Kind.CHECK || request.detail() != Detail.NAMES) {
                unread.add(results.size());
            }
            results.add(new Listed(candidate.key(), null, 0));
        }
        holes += merged.hole() ? 1 : 0;
        if (merged.complete()) {
            open.removeFirst();
            visited++;
            stopWhenSpent(openedFrom());
        } else {
            stopWhenSpent(merged.next());
            if (!walked) {
                startRound(head);
            }
        }
    }

    /** Returns the current scan position, or {@code null} at the end of the partitions. */
    private @Nullable Long openedFrom() {
        PartitionListing head = open.peekFirst();
        if (head != null) {
            return head.from();
        }
        Partitions partitions = ring.shape().partitions();
        return nextPartition < endPartition ? (Long) partitions.firstHash(nextPartition) : null;
    }

    private void stopWhenSpent(@Nullable Long at) {
        boolean spent = results.size() >= request.limit() || rounds >= MAX_ROUNDS || shard.nowNanos() - stopNanos >= 0;
        if (spent && at != null) {
            stop(at);
        }
    }

    private void stop(long at) {
        next = at;
        walked = true;
        open.clear();
    }

    private void readMore() {
        if (valueBytes > ListResult.MAX_VALUE_BYTES) {
            cutAtUnread();
        }
        while (reading < READS && !unread.isEmpty()) {
            int at = unread.removeFirst();
            Listed listed = results.get(at);
            long left = (deadlineNanos - shard.nowNanos()) / 1_000_000;
            if (listed == null || left <= 0) {
                lose(at);
                continue;
            }
            reading++;
            // As in a range, hints must not count.
            int owners = ownersNeeded(ring.partition(listed.key()));
            ReadRequest read = new ReadRequest(
                    listed.key(),
                    request.quorumIn(ring.lookup(listed.key())),
                    owners,
                    (int) left,
                    false,
                    null,
                    request.requestId());
            neighbours.coordinator().execute(read.withRegions(RegionQuorum.LOCAL), result -> {
                reading--;
                onRead(at, result);
                advance();
            });
        }
    }

    /** Ends the page before the first key whose value was not yet requested, because of the byte limit. */
    private void cutAtUnread() {
        while (!unread.isEmpty()) {
            int at = unread.removeFirst();
            Listed listed = results.get(at);
            Listed before = at == 0 ? null : results.get(at - 1);
            boolean parts = listed != null
                    && before != null
                    && before.key().hash() == listed.key().hash();
            if (listed != null && !parts) {
                unread.clear();
                results.subList(at, results.size()).clear();
                stop(listed.key().hash());
                return;
            }
            lose(at);
        }
    }

    private void onRead(int at, ReadResult result) {
        Listed listed = results.get(at);
        if (result instanceof RequestFailure || listed == null) {
            lose(at);
        } else {
            Listed read = Listed.ofRead(listed.key(), result, request);
            results.set(at, read);
            valueBytes += read == null ? 0 : read.valueBytes();
        }
    }

    /** Omits a key whose existence could not be determined. */
    private void lose(int at) {
        results.set(at, null);
        holes++;
    }

    private void finish() {
        over = true;
        List<Listed> keys = new ArrayList<>();
        for (Listed listed : results) {
            if (listed != null) {
                keys.add(listed);
            }
        }
        if (visited > 0 && holes >= visited && keys.isEmpty()) {
            onListed.accept(unreadable(ring));
        } else {
            ListPosition position = next == null
                    ? null
                    : new ListPosition(Order.HASH, next, request.from().name());
            onListed.accept(new ListResult.Page(keys, position, holes, ring.epoch()));
        }
    }

    static RequestFailure unreadable(Ring ring) {
        String detail = "too few owners responded for every partition of this page";
        return new RequestFailure(
                Reason.NOT_ENOUGH_REPLICAS, 0, 0, List.of(), Outcome.NONE, detail, null, null, 500, ring.epoch());
    }
}
