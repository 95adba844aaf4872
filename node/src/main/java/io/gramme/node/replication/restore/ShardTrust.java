package io.gramme.node.replication.restore;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.DiskIdentity;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.PurgeMessage.CopyState;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessReport;
import io.gramme.node.replication.handoff.Hints;
import io.gramme.node.replication.purge.LedgerCopy;
import io.gramme.node.replication.purge.PurgePeers;
import io.gramme.node.replication.restore.PartitionTrust.Level;
import io.gramme.node.replication.restore.RestoredCheck.Check;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaState;
import io.gramme.node.store.storage.ReplicaTrust;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Space;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the {@link ReplicaState} of a shard's partitions, and makes restored and damaged ones trusted again. Every use
 * of a copy is decided by {@link #allows}. Confined to the shard's event loop.
 */
public final class ShardTrust implements ReplicaTrust {
    private static final long RETRY_MILLIS = 2_000;

    /** The number of partitions that are processed at a time if the other owners may be in other regions. */
    private static final int WIDE_AREA_LANES = 16;

    private final Ports ports;
    private final int[] partitions;
    private final PartitionTrust trust = new PartitionTrust();
    private final RestoredCheck restored;
    private final RingDiscovery discovery;
    private final RegionRestore regions;
    private final PartitionSteps catchUp;
    private final Refills refills = new Refills();
    /** The ledger copies in progress. A copy counts only if its token is still here when it ends. */
    private final Map<Source, Object> copying = new HashMap<>();

    private @Nullable LedgerCopy ledgerCopy;
    private @Nullable RegionPushes pushes;
    private IntConsumer onDue = partition -> {};
    private IntPredicate unsettled = partition -> false;
    private int reportedUntrusted;
    private boolean returned;
    private boolean returnedLate;
    private long restoredAt = DiskIdentity.PEER_EPOCH_UNKNOWN;
    private boolean stopped;

    /**
     * The dependencies. All are confined to the shard's event loop.
     *
     * @param peers queries the other owners about restored records
     */
    public record Ports(
            Timers timers,
            ClusterViews views,
            Background background,
            PurgePeers peers,
            Quarantine quarantine,
            PurgeMetrics purged,
            AntiEntropyMetrics untrusted) {}

    private record Source(int partition, int owner) {}

    /** @param own this shard's partitions, ascending */
    public ShardTrust(Ports ports, int[] own) {
        this.ports = ports;
        this.partitions = own.clone();
        this.restored = new RestoredCheck(trust, ports.timers(), this::lanes, this::onChecked);
        this.discovery = new RingDiscovery(ports.views(), ports.timers());
        this.regions = new RegionRestore(ports, this::awaits, () -> stopped);
        this.catchUp = new PartitionSteps(ports.timers(), this::behind, this::lanes, this::onChecked);
    }

    /** Connects the push rounds, and starts responding to restored nodes in a cluster of several regions. Call before use. */
    public void across(RegionPushes rounds) {
        pushes = rounds;
        ports.peers().witness((request, region, horizon) -> {
            int partition = request.partition();
            if (request.push()) {
                rounds.markDue(partition, region);
            }
            return new WitnessReport(stateOf(partition), horizon, rounds.isDue(partition, region));
        });
    }

    private CopyState stateOf(int partition) {
        if (allows(partition, ReplicaUse.SERVE_RECORD)) {
            return allows(partition, ReplicaUse.REPORT_ABSENCE) ? CopyState.TRUSTED : CopyState.DAMAGED;
        }
        return allows(partition, ReplicaUse.WITNESS) ? CopyState.CHECKED : CopyState.UNCHECKED;
    }

    private int lanes() {
        Ring ring = ports.views().current().ring();
        return ring != null && ring.regions().isSeveral() ? WIDE_AREA_LANES : 1;
    }

    /** Returns the checked partitions that wait for data from another region. */
    private List<Integer> behind() {
        return trust.untrusted().stream()
                .filter(partition -> isBehind(partition) && !holdsBack(partition) && !stopped)
                .toList();
    }

    /** A new owner is refilled by its move. */
    private boolean isBehind(int partition) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        return regions.isBehind(partition)
                || (ring != null
                        && ring.regions().isSeveral()
                        && ring.isOwner(partition, view.selfIndex())
                        && !refills.isComplete(partition));
    }

    /** Sets the source of the refills that restored and damaged partitions need in a cluster of several regions. */
    public void refillWith(IntFunction<Refill> factory) {
        refills.with(factory);
    }

    private Check catchingUp(Check pushed) {
        return (partition, onEnd) -> {
            if (stopped || holdsBack(partition)) {
                onEnd.accept(false);
            } else if (regions.isBehind(partition)) {
                pushed.start(partition, done -> {
                    if (done) {
                        refills.onPushed(partition);
                    }
                    onEnd.accept(done);
                });
            } else {
                refills.attempt(partition, onEnd);
            }
        };
    }

    /** Whether exchanges within the region can make an untrusted partition complete. */
    private boolean mayRegainTrust(int partition) {
        return !holdsBack(partition) && !isBehind(partition);
    }

    /** Sets the listener for partitions that must be compared with their other owners soon. Call before use. */
    public void onDue(IntConsumer listener) {
        onDue = listener;
    }

    /** Sets or replaces the shard's records, and starts checking those that may be outdated. */
    public void open(RecordStore records, Hints hints, LedgerCopy copy) {
        ledgerCopy = copy;
        onView(ports.views().current());
        catchUp.with(catchingUp(regions.catchingUp(copy)));
        restored.with(Check.inOrder(List.of(
                (partition, onEnd) -> onEnd.accept(discovery.isOver()),
                new Rehash(records, ports.background(), () -> stopped),
                regions.choosing(copy, partition -> KeySpaceRecords.holdsNone(records, partition)),
                recall(new KeySpaceRecords(records, Space.LIVE), regions::witnesses),
                recall(new KeySpaceRecords(records, Space.RETIRED), regions::witnesses),
                recall(new KeySpaceRecords.Hinted(records, hints), regions::witnesses))));
    }

    /** @param witnesses returns {@code null} for a partition that is checked against the awaited local owners */
    private Check recall(PurgedRecordCheck.Subject subject, IntFunction<@Nullable Witnesses> witnesses) {
        return (partition, onEnd) -> {
            Witnesses chosen = witnesses.apply(partition);
            PurgedRecordCheck.Ports checking = new PurgedRecordCheck.Ports(
                    ports.peers(),
                    ports.views(),
                    ports.background(),
                    ports.quarantine(),
                    ports.purged(),
                    ring -> chosen != null
                            ? chosen.nodes()
                            : awaitedOwners(ring, partition).boxed().toList(),
                    () -> stopped);
            PurgedRecordCheck.start(checking, subject, partition, onEnd);
        };
    }

    /**
     * Quarantines retired records that the other owners have purged, before this node owns the partition again.
     *
     * @param onEnd called once, possibly within this call, with whether the check completed; if not, it must be
     *     restarted
     */
    public void checkRetired(RecordStore records, int partition, Consumer<Boolean> onEnd) {
        recall(new KeySpaceRecords(records, Space.RETIRED), same -> null).start(partition, onEnd);
    }

    /**
     * Copies the purge ledger entries that this node lacks from another owner, and its purge horizon.
     *
     * @param onEnd called once, possibly within this call, with whether the copy completed; if not, it must be restarted
     */
    public void copyLedger(int partition, int owner, Consumer<Boolean> onEnd) {
        if (ledgerCopy == null) {
            onEnd.accept(false);
        } else {
            ledgerCopy.start(partition, owner, onEnd);
        }
    }

    /** Stops before the store closes. A check in progress never completes. */
    public void stop() {
        stopped = true;
    }

    /** Whether a restored partition has yet to be checked for purged records. */
    public boolean holdsBack(int partition) {
        return restored.holdsBack(partition);
    }

    /** Returns the partitions that are not fully trusted, ascending. */
    public List<Integer> untrusted() {
        return trust.untrusted();
    }

    @Override
    public boolean allows(int partition, ReplicaUse use) {
        return diskState(partition).allows(use)
                && nodeState().allows(use)
                && (ReplicaState.UNSETTLED.allows(use) || !unsettled.test(partition));
    }

    private ReplicaState nodeState() {
        ClusterView view = ports.views().current();
        if (view.isDiskConfirmed()) {
            return ReplicaState.TRUSTED;
        }
        return view.isDiskSuspect() ? ReplicaState.STARTING : ReplicaState.UNCONFIRMED;
    }

    private ReplicaState diskState(int partition) {
        return switch (trust.level(partition)) {
            case FULL -> ReplicaState.TRUSTED;
            case NO_ABSENCE -> ReplicaState.DAMAGED;
            case NOTHING ->
                holdsBack(partition) || awaitsAnOutgoingOwner(partition)
                        ? ReplicaState.UNCHECKED
                        : ReplicaState.CHECKED;
        };
    }

    /** A move from a checked copy would drop the only owner with the newer writes, and no other region could refill it. */
    private boolean awaitsAnOutgoingOwner(int partition) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        if (ring == null || ring.regions().isSeveral()) {
            return false;
        }
        OwnerLiveness owners = new OwnerLiveness(view, ring);
        return awaitedOwners(ring, partition)
                .filter(owner -> trust.lacksRound(partition, owner))
                .anyMatch(owner -> owners.isWrittenOff(owner) || owners.movesWithoutIntactOwner(partition, owner));
    }

    /** Sets the test for {@link ReplicaState#UNSETTLED}. Call before use. */
    public void unsettledIf(IntPredicate test) {
        unsettled = test;
    }

    /**
     * Loads this shard's part of the state that the previous process stored.
     *
     * @param onChange receives the whole state, now and after each change, and must persist it
     */
    void restore(byte[] encoded, Consumer<byte[]> onChange) {
        trust.decode(encoded, partitions);
        begin();
        trust.onChange(() -> onChange.accept(trust.encode()));
        onChange.accept(trust.encode());
    }

    /** Marks all of the shard's partitions as untrusted until they are repaired. */
    void markUntrusted(Level level) {
        copying.clear();
        refills.reset();
        trust.markUntrusted(partitions, level);
        if (level == Level.NO_ABSENCE && pushes != null) {
            // This may have been the only owner in the region that had stored a record.
            Arrays.stream(partitions).forEach(pushes::requestPush);
        }
        begin();
    }

    private void begin() {
        restored.begin();
        trust.untrusted().forEach(onDue::accept);
        onView(ports.views().current());
    }

    /** Sets whether the cluster has begun a new term since this disk was restored. */
    void onReturn(boolean all) {
        if (returned != all) {
            returned = all;
            onView(ports.views().current());
        }
    }

    /**
     * Stops waiting for the owners that no member of the new term has seen, because they did not return from a restore of
     * the cluster. The term alone does not prove that: it also rises when a running cluster's voters are restored or down.
     */
    void onLateReturn() {
        returnedLate = true;
        onView(ports.views().current());
    }

    /** {@link DiskIdentity#votesAfter} as of the last ring change. */
    public long restoredAt() {
        return restoredAt;
    }

    void restoredAt(long packedEpoch) {
        restoredAt = packedEpoch;
    }

    /** Whether the cluster has begun a new term since this disk was restored, as it does when it resumes from a backup. */
    public boolean hasClusterResumed() {
        return returned || returnedLate;
    }

    /** Whether an owner's response is required before a restored partition is trusted. */
    private boolean awaits(int partition, int owner) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        if (ring != null && !new OwnerLiveness(view, ring).mustConsult(partition, owner)) {
            return false;
        }
        return !isMissingSinceRestore(partition, owner);
    }

    /** Whether a restored partition goes on without an owner, because the cluster has resumed without it. */
    public boolean isMissingSinceRestore(int partition, int owner) {
        return returnedLate
                && trust.level(partition) == Level.NOTHING
                && ports.views().current().peer(owner).liveness() == Liveness.UNKNOWN;
    }

    private void onChecked(int partition) {

        onDue.accept(partition);
        onView(ports.views().current());
    }

    /** Whether an untrusted partition is ready for an exchange with this owner, and still needs it. */
    public boolean needsRound(int partition, int peer) {
        return trust.lacksRound(partition, peer)
                && mayRegainTrust(partition)
                && !copying.containsKey(new Source(partition, peer));
    }

    /**
     * Handles a complete exchange with another owner, in which all differences were repaired. It counts once that
     * owner's purge ledger has been copied too. In this order, a concurrent purge cannot hide a delete: the owner had
     * either the tombstone during the exchange or the ledger entry afterwards.
     */
    public void onRound(int partition, int peer) {
        Source source = new Source(partition, peer);
        Object token = new Object();
        if (!trust.lacksRound(partition, peer) || isBehind(partition) || copying.putIfAbsent(source, token) != null) {
            return;
        }
        copyLedger(partition, peer, copied -> {
            if (copying.remove(source, token) && copied) {
                countRound(partition, peer);
            } else {
                ports.timers().schedule(RETRY_MILLIS, () -> retry(partition));
            }
        });
    }

    private void retry(int partition) {
        if (!stopped && trust.level(partition) != Level.FULL) {
            onDue.accept(partition);
        }
    }

    private void countRound(int partition, int peer) {
        int[] others = others(partition);
        if (others != null) {
            trust.onRound(partition, peer, others);
            reportUntrusted();
        }
    }

    /** Updates the owners that each untrusted partition waits for. */
    public void onView(ClusterView now) {
        if (now.ring() == null) {
            return;
        }
        for (int partition : trust.untrusted()) {
            int[] others = others(partition);
            if (others != null && mayRegainTrust(partition)) {
                trust.onOwners(partition, others);
                onDue.accept(partition);
            }
        }
        catchUp.work();
        reportUntrusted();
    }

    private void reportUntrusted() {
        int now = trust.untrusted().size();
        if (now != reportedUntrusted) {
            ports.untrusted().untrusted(now - reportedUntrusted);
            reportedUntrusted = now;
        }
    }

    /**
     * Returns the other owners to wait for: none if this node does not own the partition, and {@code null} if it has
     * not joined a ring.
     */
    private int @Nullable [] others(int partition) {
        Ring ring = ports.views().current().ring();
        int self = ports.views().current().selfIndex();
        if (ring == null || self == ClusterView.NOT_JOINED) {
            return null;
        }
        if (!ring.isOwnerOrTarget(partition, self)) {
            return new int[0];
        }
        return awaitedOwners(ring, partition).toArray();
    }

    private IntStream awaitedOwners(Ring ring, int partition) {
        int self = ports.views().current().selfIndex();
        return Arrays.stream(ring.current(partition).toArray())
                .filter(owner -> owner != self && awaits(partition, owner));
    }
}
