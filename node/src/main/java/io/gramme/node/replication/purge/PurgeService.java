package io.gramme.node.replication.purge;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.metrics.PurgeMetrics.Block;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.replication.purge.HoldingsPoll.Blocked;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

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
    private static final long START_MILLIS = 2_000;
    private static final long YIELD_MILLIS = 1;
    private static final long BUSY_MILLIS = 1_000;
    /** The number of removed records that justifies reclaiming space now; fewer are left to later compaction. */
    private static final long RECLAIM_THRESHOLD = 1_000;

    /** The number of partitions that are processed at a time if rounds cross regions. */
    private static final int WIDE_AREA_LANES = 8;

    /** The disk and network cost of one purged record: two small frames and its share of a message. */
    private static final long ITEM_BYTES = 256;

    private final Ports ports;
    private final PurgeSettings settings;
    private final PurgeLedger ledger;
    private final int[] partitions;
    private final PurgePeers peers;
    private final Map<Integer, Walked> walked = new HashMap<>();
    /** Outside the home region: when each partition was last seen unsettled or with an owner down, on the monotonic clock. */
    private final Map<Integer, Long> blockedAtMillis = new HashMap<>();

    private final PurgeReplica replica;
    private final PurgeNotices notices;
    private RecordStore records;
    private long unreclaimed;
    private long removedThisPass;
    private long scannedThisPass;
    private int nextIndex;
    private int lanes;
    private boolean started;
    private boolean stopped;

    /**
     * The dependencies of the service. All are confined to the shard's event loop.
     *
     * @param contents a fingerprint of a partition's live keys, which changes whenever they do
     * @param reclaim makes the store reclaim the space of removed records now; callable from any thread
     * @param unsettled whether this node has data of a partition, in any key space, that its owners may lack
     */
    public record Ports(
            Clock clock,
            Timers timers,
            PurgePeers peers,
            ClusterViews views,
            IntToLongFunction contents,
            IntPredicate unsettled,

            Background background,
            PurgeHorizon horizon,
            Runnable reclaim,
            PurgeMetrics metrics) {}

    /** A partition at its last scan: this node's rank among the owners, the fingerprint, and the next due time. */
    private record Walked(int slot, long contents, long dueMillis) {}

    /** @param partitions this shard's partitions, ascending */
    public PurgeService(
            Ports ports, PurgeSettings settings, PurgeLedger ledger, RecordStore records, int[] partitions) {
        this.ports = ports;
        this.settings = settings;
        this.ledger = ledger;
        this.records = records;
        this.partitions = partitions.clone();
        this.replica = new PurgeReplica(ports.clock(), ledger, records, ports.unsettled(), ports.horizon());
        replica.onFolded(ports.metrics()::folded);
        replica.foldAt(this::foldMillis);
        this.peers = ports.peers();
        this.notices = new PurgeNotices(ports, ledger, () -> stopped);
        records.onPurgedCopy(notices::onPurgedCopy);
    }

    void mayPurgeStrong(BiPredicate<Key, StoredRecord> rule) {
        replica.mayPurgeStrong(rule);
    }

    /** Starts serving peers and purging. */
    public void start() {
        if (!started) {
            started = true;
            peers.serve(replica);
            later(START_MILLIS, this::pass);
        }
    }

    /** Switches to a new node identity. The underlying storage is unchanged. */
    public void actAs(RecordStore newRecords) {
        records = newRecords;
        replica.actAs(newRecords);
        newRecords.onPurgedCopy(notices::onPurgedCopy);
    }

    /** Stops purging before the store closes. */
    public void stop() {
        stopped = true;
    }

    private void later(long millis, Runnable task) {
        ports.timers().schedule(millis, () -> {
            if (!stopped) {
                task.run();
            }
        });
    }

    private long now() {
        return ports.clock().wallMillis();
    }

    private long foldMillis() {
        Ring ring = ports.views().current().ring();
        return ring == null ? now() : PurgeScope.foldMillis(ring, now());
    }

    private void pass() {
        Ring ring = ports.views().current().ring();
        int count = ring != null && ring.regions().isSeveral() ? WIDE_AREA_LANES : 1;
        nextIndex = 0;
        lanes = count;
        for (int lane = 0; lane < count; lane++) {
            walkNext();
        }
    }

    /** Processes the next partition of this pass. The last lane to run out of partitions pauses until the next pass. */
    private void walkNext() {
        if (nextIndex < partitions.length) {
            walk(nextIndex++);
        } else if (--lanes == 0) {
            later(settings.pauseMillis(scannedThisPass - removedThisPass), this::pass);
            scannedThisPass = 0;
            reclaim();
        }
    }

    private void walk(int index) {
        int partition = partitions[index];
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        int slot = ring == null ? -1 : PurgeScope.rank(ring, partition, view.selfIndex());
        if (ring == null || defersToHome(view, ring, partition, slot) || slot < 0 || isQuiet(partition, slot)) {
            forget(index);
            return;
        }
        long age = settings.afterMillis() + settings.lagMillis(slot);
        Walked now = new Walked(slot, ports.contents().applyAsLong(partition), PurgeRules.NEVER);
        Set<Integer> absent = PurgeOperation.absent(view, ring);
        PurgeScan scan = new PurgeScan(records, partition, now(), age, absent.isEmpty()).foldingAt(foldMillis());
        step(new Walk(index, now, scan, absent, ring.isHome()));
    }

    /**
     * Whether an owner outside the home region must wait. After a long cut, all dead records are overdue, so their age
     * alone would let all regions start the same rounds at once.
     */
    private boolean defersToHome(ClusterView view, Ring ring, int partition, int slot) {
        if (ring.isHome()) {
            return false;
        }
        long now = ports.clock().monotonicMillis();
        if (slot < 0
                || !Arrays.stream(ring.ownersEverywhere(partition)).allMatch(new OwnerLiveness(view, ring)::isUp)) {
            blockedAtMillis.put(partition, now);
        }
        Long blocked = blockedAtMillis.get(partition);
        return blocked != null && now - blocked <= settings.lagMillis(slot + 1);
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

    private boolean isQuiet(int partition, int slot) {
        Walked last = walked.get(partition);
        return last != null
                && last.slot == slot
                && now() < last.dueMillis
                && last.contents == ports.contents().applyAsLong(partition);
    }

    private final class Walk {
        final int index;
        final Walked atStart;
        final PurgeScan scan;
        final Set<Integer> absent;
        /** Whether this owner starts trims and folds, which have no age that could order the owners. */
        final boolean trims;

        boolean hasRemaining;

        Walk(int index, Walked atStart, PurgeScan scan, Set<Integer> absent, boolean trims) {
            this.trims = trims;
            this.index = index;
            this.atStart = atStart;
            this.scan = scan;
            this.absent = absent;
        }

        int partition() {
            return partitions[index];
        }
    }

    private void step(Walk walk) {
        if (!walk.scan.step()) {
            later(YIELD_MILLIS, () -> step(walk));
            return;
        }
        List<PurgeItem> items = walk.scan.take().stream()
                .filter(item -> walk.trims || !item.trim())
                .toList();
        if (items.isEmpty() && !walk.scan.isOver()) {
            later(YIELD_MILLIS, () -> step(walk));
        } else if (items.isEmpty()) {
            next(walk);
        } else {
            purge(walk, items);
        }
    }

    private void purge(Walk walk, List<PurgeItem> items) {
        boolean granted = ports.background()
                .request(
                        Task.PURGE,
                        items.size() * ITEM_BYTES,
                        () -> PurgeOperation.start(
                                peers,
                                ports.views().current(),
                                new PurgeOperation.Job(
                                        ports.views().current().selfIndex(), walk.partition(), items, walk.absent),
                                result -> onResult(walk, result)));
        if (!granted) {
            later(BUSY_MILLIS, () -> purge(walk, items));
        }
    }

    private void onResult(Walk walk, PurgeResult result) {
        if (stopped) {
            return;
        }
        removedThisPass += result.purged();
        ports.metrics().purged(result.purged());
        ports.metrics().trimmed(result.trimmed());
        Blocked first = result.first();
        if (first != null) {
            walk.hasRemaining = true;
            ports.metrics().blocked(first.reason(), result.remaining());
        }
        boolean noProgress = result.purged() + result.trimmed() == 0;
        if (first != null && noProgress && isOfAll(first)) {
            next(walk);
        } else {
            later(YIELD_MILLIS, () -> continueWith(walk));
        }
    }

    /** Whether the obstacle blocks the whole partition. */
    private static boolean isOfAll(Blocked blocked) {
        return switch (blocked.reason()) {
            case OWNER_SILENT, MEMBER_SILENT, HINTS_KEPT, DATA_UNPUSHED -> true;
            case OWNER_DIFFERS, OWNER_NOT_NOW -> false;
        };
    }

    private void continueWith(Walk walk) {
        if (walk.scan.isOver()) {
            next(walk);
        } else {
            step(walk);
        }
    }

    private void next(Walk walk) {
        if (walk.scan.deferred() > 0) {
            walk.hasRemaining = true;
            ports.metrics().blocked(Block.MEMBER_SILENT, walk.scan.deferred());
        }
        long due = walk.hasRemaining ? now() + settings.retryMillis() : walk.scan.nextDueMillis();
        walked.put(walk.partition(), new Walked(walk.atStart.slot, walk.atStart.contents, due));
        scannedThisPass += walk.scan.scanned();
        forget(walk.index);
    }

    private void forget(int index) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        // The poll would fail while a member is down, so the scan is saved.
        if (ring == null || !PurgeOperation.absent(view, ring).isEmpty()) {
            later(YIELD_MILLIS, this::walkNext);
            return;
        }
        LedgerExpiry.Parts parts = new LedgerExpiry.Parts(ports, ledger, notices, () -> stopped);
        new LedgerExpiry(parts, ring, partitions[index], (scanned, dropped) -> {
                    scannedThisPass += scanned;
                    removedThisPass += dropped;
                    walkNext();
                })
                .start();
    }
}
