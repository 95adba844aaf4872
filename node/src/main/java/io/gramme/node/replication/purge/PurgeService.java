package io.gramme.node.replication.purge;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.metrics.PurgeMetrics.BlockReason;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.replication.purge.LeftoversPoll.Blocked;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;

/**
 * Continuously purges one shard's partitions, one at a time. Due records go through purge rounds, and then expired
 * ledger entries are dropped. No progress is saved, because the stored records are the remaining work. An unchanged
 * partition is not rescanned until a record in it is due, and the pause between passes grows with the store.
 *
 * <p>A partition's first owner purges it; the other owners take over later if it does not. Concurrent purges are
 * harmless. Confined to the shard's event loop.
 *
 * <p>With several regions, the owners of the home region start the rounds. The other owners take over only dead records
 * that the home region has left behind, and several partitions are processed at a time to hide the round trips.
 */
public final class PurgeService {
    private static final long START_DELAY_MILLIS = 2_000;
    private static final long YIELD_MILLIS = 1;
    private static final long BUSY_RETRY_MILLIS = 1_000;
    /** The number of removed records that justifies reclaiming space now; fewer are left to later compaction. */
    private static final long RECLAIM_THRESHOLD = 1_000;

    /** The number of partitions that are processed at a time if rounds cross regions. */
    private static final int CROSS_REGION_CONCURRENCY = 8;

    /** A purge reads a page that is rarely cached, and occupies a loop about as long as a transfer of that size. */
    private static final long ITEM_BYTES = 4_096;

    /** The age of an early purge at the first owner, which outlasts a document's receipts. The next owners wait longer. */
    private static final long EARLY_AGE_MILLIS = PatchReceipts.RETENTION_MILLIS;

    private static final long EARLY_TAKEOVER_MILLIS = 15_000;

    private final Ports ports;
    private final PurgeSettings settings;
    private final PurgeLedger ledger;
    private final int[] partitions;
    private final PurgePeers peers;
    private final Map<Integer, LastScan> lastScans = new HashMap<>();
    /**
     * Outside the home region: when each partition was last seen unsettled or with an owner down, on the monotonic
     * clock.
     */
    private final Map<Integer, Long> blockedAtMillis = new HashMap<>();

    private final PurgeReplica replica;
    private final PurgeNotices notices;
    private RecordStore records;
    private long unreclaimed;
    private long removedThisPass;
    private long scannedThisPass;
    private int nextIndex;
    private int activeWorkers;
    private boolean started;
    private boolean stopped;

    /**
     * The dependencies of the service. All are confined to the shard's event loop.
     *
     * @param fingerprint a fingerprint of a partition's live keys, which changes whenever they do
     * @param reclaim makes the store reclaim the space of removed records now; callable from any thread
     * @param hasUnpushedData whether this node has data of a partition, in any key space, that its owners may lack
     */
    public record Ports(
            Clock clock,
            Timers timers,
            PurgePeers peers,
            ClusterViews views,
            IntToLongFunction fingerprint,
            IntPredicate hasUnpushedData,

            Background background,
            PurgeHorizon horizon,
            Runnable reclaim,
            PurgeMetrics metrics) {}

    /** A partition at its last scan: this node's rank among the owners, the fingerprint, and the next due time. */
    private record LastScan(int rank, long fingerprint, long dueMillis) {}

    /** @param partitions this shard's partitions, ascending */
    public PurgeService(
            Ports ports, PurgeSettings settings, PurgeLedger ledger, RecordStore records, int[] partitions) {
        this.ports = ports;
        this.settings = settings;
        this.ledger = ledger;
        this.records = records;
        this.partitions = partitions.clone();
        this.replica = new PurgeReplica(ports.clock(), ledger, records, ports.hasUnpushedData(), ports.horizon());
        replica.setFoldListener(ports.metrics()::folded);
        replica.useFoldClock(this::foldMillis);
        this.peers = ports.peers();
        this.notices = new PurgeNotices(ports, ledger, () -> stopped);
        records.onPurgedCopy(notices::onPurgedCopy);
    }

    void setStrongPurgeRule(BiPredicate<Key, StoredRecord> rule) {
        replica.setStrongPurgeRule(rule);
    }

    /** Starts serving peers and purging. */
    public void start() {
        if (!started) {
            started = true;
            peers.serve(replica);
            schedule(START_DELAY_MILLIS, this::startPass);
        }
    }

    /** Switches to a new node identity. The underlying storage is unchanged. */
    public void switchIdentity(RecordStore newRecords) {
        records = newRecords;
        replica.switchIdentity(newRecords);
        newRecords.onPurgedCopy(notices::onPurgedCopy);
    }

    /** Stops purging before the store closes. */
    public void stop() {
        stopped = true;
    }

    private void schedule(long delayMillis, Runnable task) {
        ports.timers().schedule(delayMillis, () -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    private long wallMillis() {
        return ports.clock().wallMillis();
    }

    private long foldMillis() {
        Ring ring = ports.views().current().ring();
        return ring == null ? wallMillis() : PurgeScope.foldMillis(ring, wallMillis());
    }

    private void startPass() {
        Ring ring = ports.views().current().ring();
        int concurrency = ring != null && ring.regions().isMultiRegion() ? CROSS_REGION_CONCURRENCY : 1;
        nextIndex = 0;
        activeWorkers = concurrency;
        for (int worker = 0; worker < concurrency; worker++) {
            scanNextPartition();
        }
    }

    /**
     * Processes the next partition of this pass. The last worker to run out of partitions pauses until the next pass.
     */
    private void scanNextPartition() {
        if (nextIndex < partitions.length) {
            scanPartition(nextIndex++);
        } else if (--activeWorkers == 0) {
            schedule(settings.pauseMillis(scannedThisPass - removedThisPass), this::startPass);
            scannedThisPass = 0;
            reclaim();
        }
    }

    private void scanPartition(int index) {
        int partition = partitions[index];
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        int rank = ring == null ? -1 : PurgeScope.rank(ring, partition, view.selfIndex());
        if (ring == null || defersToHome(view, ring, partition, rank) || rank < 0 || canSkipScan(partition, rank)) {
            expireLedgerEntries(index);
            return;
        }
        long ageMillis = settings.delayMillis() + settings.takeoverDelayMillis(rank);
        LastScan atStart = new LastScan(rank, ports.fingerprint().applyAsLong(partition), PurgeRules.NEVER);
        Set<Integer> absent = PurgeOperation.absentMembers(view, ring);
        PurgeScan scan =
                new PurgeScan(records, partition, wallMillis(), ageMillis, absent.isEmpty()).withFoldTime(foldMillis());
        step(new Walk(index, atStart, scan, absent, ring.isHome()));
    }

    /**
     * Whether an owner outside the home region must wait. After a long cut, all dead records are overdue, so their age
     * alone would let all regions start the same rounds at once.
     */
    private boolean defersToHome(ClusterView view, Ring ring, int partition, int rank) {
        if (ring.isHome()) {
            return false;
        }
        long nowMillis = ports.clock().monotonicMillis();
        if (rank < 0
                || !Arrays.stream(ring.ownersInAllRegions(partition)).allMatch(new OwnerLiveness(view, ring)::isUp)) {
            blockedAtMillis.put(partition, nowMillis);
        }
        Long blockedMillis = blockedAtMillis.get(partition);
        return blockedMillis != null && nowMillis - blockedMillis <= settings.takeoverDelayMillis(rank + 1);
    }

    /** Reclaims space after a pass with little work, because an idle store would not do so for a long time. */
    private void reclaim() {
        unreclaimed += removedThisPass;
        if (unreclaimed >= RECLAIM_THRESHOLD && removedThisPass < RECLAIM_THRESHOLD) {
            unreclaimed = 0;
            ports.reclaim().run();
        }
        removedThisPass = 0;
    }

    private boolean canSkipScan(int partition, int rank) {
        LastScan last = lastScans.get(partition);
        return last != null
                && last.rank == rank
                && wallMillis() < last.dueMillis
                && last.fingerprint == ports.fingerprint().applyAsLong(partition);
    }

    private final class Walk {
        final int index;
        final LastScan atStart;
        final PurgeScan scan;
        final Set<Integer> absent;
        /** Whether this owner starts trims and folds, which have no age that could order the owners. */
        final boolean startsTrims;

        boolean hasRemaining;

        Walk(int index, LastScan atStart, PurgeScan scan, Set<Integer> absent, boolean startsTrims) {
            this.startsTrims = startsTrims;
            this.index = index;
            this.atStart = atStart;
            this.scan = scan;
            this.absent = absent;
        }

        int partition() {
            return partitions[index];
        }
    }

    private void step(Walk partitionScan) {
        records.storage().prefetcher().read(partitionScan.scan::step, isReady -> onStep(partitionScan, isReady));
    }

    private void onStep(Walk partitionScan, boolean isReady) {
        if (!isReady) {
            schedule(YIELD_MILLIS, () -> step(partitionScan));
            return;
        }
        List<PurgeItem> items = partitionScan.scan.takeBatch().stream()
                .filter(item -> partitionScan.startsTrims || !item.trim())
                .toList();
        if (items.isEmpty() && !partitionScan.scan.isFinished()) {
            schedule(YIELD_MILLIS, () -> step(partitionScan));
        } else if (items.isEmpty()) {
            finishScan(partitionScan);
        } else {
            purge(partitionScan.partition(), items, partitionScan.absent, result -> onResult(partitionScan, result));
        }
    }

    private void purge(int partition, List<PurgeItem> items, Set<Integer> absent, Consumer<PurgeResult> onResult) {
        boolean granted = ports.background()
                .request(
                        Task.PURGE,
                        items.size() * ITEM_BYTES,
                        () -> PurgeOperation.start(
                                peers,
                                ports.views().current(),
                                new PurgeOperation.Job(ports.views().current().selfIndex(), partition, items, absent),
                                onResult));
        if (!granted) {
            schedule(BUSY_RETRY_MILLIS, () -> purge(partition, items, absent, onResult));
        }
    }

    /**
     * Tries once to purge keys before the configured delay. An expired strong key only becomes a tombstone, because its
     * owners refuse the round and have its value deleted.
     *
     * @param keys at most one message's worth
     * @param isDue the further condition for each record
     */
    void purgeEarly(int partition, List<Key> keys, Predicate<KeyRecord> isDue, Runnable onEnd) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        int rank = ring == null ? -1 : PurgeScope.rank(ring, partition, view.selfIndex());
        if (ring == null || rank < 0 || stopped) {
            onEnd.run();
            return;
        }
        Set<Integer> absent = PurgeOperation.absentMembers(view, ring);
        long ageMillis = EARLY_AGE_MILLIS + rank * EARLY_TAKEOVER_MILLIS;
        PurgeScan scan = new PurgeScan(records, partition, wallMillis(), ageMillis, absent.isEmpty());
        records.storage()
                .prefetcher()
                .forEach(keys, key -> key, Part.RECORD, key -> scan.evaluateIf(key, isDue), () -> {
                    List<PurgeItem> items = scan.takeBatch().stream()
                            .filter(item -> !item.trim())
                            .toList();
                    if (items.isEmpty()) {
                        onEnd.run();
                    } else {
                        purge(partition, items, absent, result -> {
                            unreclaimed += result.purged();
                            ports.metrics().purged(result.purged());
                            onEnd.run();
                        });
                    }
                });
    }

    private void onResult(Walk partitionScan, PurgeResult result) {
        if (stopped) {
            return;
        }
        removedThisPass += result.purged();
        ports.metrics().purged(result.purged());
        ports.metrics().trimmed(result.trimmed());
        Blocked obstacle = result.firstObstacle();
        if (obstacle != null) {
            partitionScan.hasRemaining = true;
            ports.metrics().blocked(obstacle.reason(), result.remaining());
        }
        boolean noProgress = result.purged() + result.trimmed() == 0;
        if (!noProgress) {
            ports.background().onProgress(Task.PURGE);
        } else if (obstacle != null && blocksPartition(obstacle) && partitionScan.absent.isEmpty()) {
            // Health reports an absent member itself, and must recover as soon as that member returns.
            long pauseMillis = settings.pauseMillis(scannedThisPass + partitionScan.scan.scanned());
            ports.background().onBlocked(Task.PURGE, pauseMillis + settings.retryMillis());
        }
        if (obstacle != null && noProgress && blocksPartition(obstacle)) {
            finishScan(partitionScan);
        } else {
            schedule(YIELD_MILLIS, () -> continueWith(partitionScan));
        }
    }

    /** Whether the obstacle blocks the whole partition. */
    private static boolean blocksPartition(Blocked blocked) {
        return switch (blocked.reason()) {
            case OWNER_SILENT, MEMBER_SILENT, HINTS_KEPT, DATA_UNPUSHED -> true;
            case OWNER_DIFFERS, OWNER_NOT_NOW -> false;
        };
    }

    private void continueWith(Walk partitionScan) {
        if (partitionScan.scan.isFinished()) {
            finishScan(partitionScan);
        } else {
            step(partitionScan);
        }
    }

    private void finishScan(Walk partitionScan) {
        if (partitionScan.scan.deferred() > 0) {
            partitionScan.hasRemaining = true;
            ports.metrics().blocked(BlockReason.MEMBER_SILENT, partitionScan.scan.deferred());
        }
        long dueMillis =
                partitionScan.hasRemaining ? wallMillis() + settings.retryMillis() : partitionScan.scan.nextDueMillis();
        lastScans.put(
                partitionScan.partition(),
                new LastScan(partitionScan.atStart.rank, partitionScan.atStart.fingerprint, dueMillis));
        scannedThisPass += partitionScan.scan.scanned();
        expireLedgerEntries(partitionScan.index);
    }

    private void expireLedgerEntries(int index) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        // The poll would fail while a member is down, so the scan is skipped.
        if (ring == null || !PurgeOperation.absentMembers(view, ring).isEmpty()) {
            schedule(YIELD_MILLIS, this::scanNextPartition);
            return;
        }
        LedgerExpiry.Parts parts = new LedgerExpiry.Parts(ports, ledger, notices, () -> stopped);
        new LedgerExpiry(parts, ring, partitions[index], (scanned, dropped) -> {
                    scannedThisPass += scanned;
                    removedThisPass += dropped;
                    scanNextPartition();
                })
                .start();
    }
}
