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
import io.gramme.node.replication.purge.LedgerCopier;
import io.gramme.node.replication.purge.PurgePeers;
import io.gramme.node.replication.restore.PartitionTrust.Level;
import io.gramme.node.replication.restore.RestoredDiskCheck.Check;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaState;
import io.gramme.node.store.storage.ReplicaTrust;
import io.gramme.node.store.storage.ReplicaUse;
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
    private static final int CROSS_REGION_CONCURRENCY = 16;

    private final Ports ports;
    private final int[] partitions;
    private final PartitionTrust trust = new PartitionTrust();
    private final RestoredDiskCheck restoredCheck;
    private final RingDiscovery discovery;
    private final RegionRestore regions;
    private final PartitionSteps catchUp;
    private final Refills refills = new Refills();
    /** The ledger copies in progress. A copy counts only if its token is still here when it ends. */
    private final Map<Source, Object> copying = new HashMap<>();

    private @Nullable LedgerCopier ledgerCopy;
    private @Nullable RegionPushes pushes;
    private IntConsumer onDue = partition -> {};
    private IntPredicate hasUnpushedData = partition -> true;
    private int reportedUntrusted;
    private boolean clusterResumed;
    private boolean skipsMissingOwners;
    private long restoredEpoch = DiskIdentity.PEER_EPOCH_UNKNOWN;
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
            PurgeMetrics purgeMetrics,
            AntiEntropyMetrics repairMetrics) {}

    private record Source(int partition, int owner) {}

    /** @param shardPartitions this shard's partitions, ascending */
    public ShardTrust(Ports ports, int[] shardPartitions) {
        this.ports = ports;
        this.partitions = shardPartitions.clone();
        this.restoredCheck = new RestoredDiskCheck(trust, ports.timers(), this::concurrency, this::onChecked);
        this.discovery = new RingDiscovery(ports.views(), ports.timers());
        this.regions = new RegionRestore(ports, this::isAwaited, () -> stopped);
        this.catchUp =
                new PartitionSteps(ports.timers(), this::partitionsAwaitingCatchUp, this::concurrency, this::onChecked);
    }

    /**
     * Connects the push rounds, and starts responding to restored nodes in a cluster of several regions. Call before
     * use.
     */
    public void connectRegions(RegionPushes rounds) {
        pushes = rounds;
        ports.peers().setWitness((request, region, horizon) -> {
            int partition = request.partition();
            if (request.markDue()) {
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

    private int concurrency() {
        Ring ring = ports.views().current().ring();
        return ring != null && ring.regions().isMultiRegion() ? CROSS_REGION_CONCURRENCY : 1;
    }

    /** Returns the checked partitions that wait for data from another region. */
    private List<Integer> partitionsAwaitingCatchUp() {
        return trust.untrusted().stream()
                .filter(partition -> needsCatchUp(partition) && !isUnchecked(partition) && !stopped)
                .toList();
    }

    /** A new owner is refilled by its move. */
    private boolean needsCatchUp(int partition) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        return regions.awaitsPush(partition)
                || (ring != null
                        && ring.regions().isMultiRegion()
                        && ring.isOwner(partition, view.selfIndex())
                        && !refills.isComplete(partition));
    }

    /** Sets the source of the refills that restored and damaged partitions need in a cluster of several regions. */
    public void setRefillFactory(IntFunction<Refill> factory) {
        refills.with(factory);
    }

    private Check catchUpStep(Check awaitPush) {
        return (partition, onEnd) -> {
            if (stopped || isUnchecked(partition)) {
                onEnd.accept(false);
            } else if (regions.awaitsPush(partition)) {
                awaitPush.start(partition, done -> {
                    if (done) {
                        refills.onPushed(partition);
                    }
                    onEnd.accept(done);
                });
            } else {
                refills.startOrResume(partition, onEnd);
            }
        };
    }

    /** Whether exchanges within the region can make an untrusted partition complete. */
    private boolean mayRegainTrust(int partition) {
        return !isUnchecked(partition) && !needsCatchUp(partition);
    }

    /** Sets the listener for partitions that must be compared with their other owners soon. Call before use. */
    public void onDue(IntConsumer listener) {
        onDue = listener;
    }

    /** Sets or replaces the shard's records, and starts checking those that may be outdated. */
    public void open(RecordStore records, Hints hints, LedgerCopier copy) {
        ledgerCopy = copy;
        onView(ports.views().current());
        catchUp.with(catchUpStep(regions.catchUpStep(copy)));
        restoredCheck.with(Check.inOrder(List.of(
                (partition, onEnd) -> onEnd.accept(discovery.isFinished()),
                new Rehash(records, ports.background(), () -> stopped),
                regions.chooseWitnessesStep(copy, partition -> KeySpaceRecords.hasNoRecords(records, partition)),
                purgeCheck(new KeySpaceRecords(records, KeySpace.LIVE), regions::witnesses),
                purgeCheck(new KeySpaceRecords(records, KeySpace.RETIRED), regions::witnesses),
                purgeCheck(new KeySpaceRecords.Hinted(records, hints), regions::witnesses))));
    }

    /** @param witnesses returns {@code null} for a partition that is checked against the awaited local owners */
    private Check purgeCheck(PurgedRecordCheck.Subject subject, IntFunction<@Nullable Witnesses> witnesses) {
        return (partition, onEnd) -> {
            Witnesses chosen = witnesses.apply(partition);
            PurgedRecordCheck.Ports checkPorts = new PurgedRecordCheck.Ports(
                    ports.peers(),
                    ports.views(),
                    ports.background(),
                    ports.quarantine(),
                    ports.purgeMetrics(),
                    ring -> chosen != null
                            ? chosen.nodes()
                            : awaitedOwners(ring, partition).boxed().toList(),
                    () -> stopped);
            PurgedRecordCheck.start(checkPorts, subject, partition, onEnd);
        };
    }

    /**
     * Quarantines retired records that the other owners have purged, before this node owns the partition again.
     *
     * @param onEnd called once, possibly within this call, with whether the check completed; if not, it must be
     *     restarted
     */
    public void checkRetired(RecordStore records, int partition, Consumer<Boolean> onEnd) {
        purgeCheck(new KeySpaceRecords(records, KeySpace.RETIRED), _ -> null).start(partition, onEnd);
    }

    /**
     * Copies the purge ledger entries that this node lacks from another owner, and its purge horizon.
     *
     * @param onEnd called once, possibly within this call, with whether the copy completed; if not, it must be
     *     restarted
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
    public boolean isUnchecked(int partition) {
        return restoredCheck.isUnchecked(partition);
    }

    /** Returns the partitions that are not fully trusted, ascending. */
    public List<Integer> untrusted() {
        return trust.untrusted();
    }

    @Override
    public boolean allows(int partition, ReplicaUse use) {
        return diskState(partition).allows(use)
                && nodeState().allows(use)
                && (ReplicaState.UNSETTLED.allows(use) || !hasUnpushedData.test(partition));
    }

    private ReplicaState nodeState() {
        ClusterView view = ports.views().current();
        if (view.isRestoreRuledOut()) {
            return ReplicaState.TRUSTED;
        }
        return view.isRestoreSuspected() ? ReplicaState.STARTING : ReplicaState.UNCONFIRMED;
    }

    private ReplicaState diskState(int partition) {
        return switch (trust.level(partition)) {
            case FULL -> ReplicaState.TRUSTED;
            case NO_ABSENCE -> ReplicaState.DAMAGED;
            case NOTHING ->
                isUnchecked(partition) || awaitsOutgoingOwner(partition)
                        ? ReplicaState.UNCHECKED
                        : ReplicaState.CHECKED;
        };
    }

    /**
     * A move from a checked copy would drop the only owner with the newer writes, and no other region could refill it.
     */
    private boolean awaitsOutgoingOwner(int partition) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        if (ring == null || ring.regions().isMultiRegion()) {
            return false;
        }
        OwnerLiveness owners = new OwnerLiveness(view, ring);
        return awaitedOwners(ring, partition)
                .filter(owner -> trust.lacksExchange(partition, owner))
                .anyMatch(owner ->
                        owners.isLostOrDownAndLeaving(owner) || owners.movesWithoutIntactOwner(partition, owner));
    }

    /** Sets the test for {@link ReplicaState#UNSETTLED}. Until then, every partition is unsettled. */
    public void setUnsettledTest(IntPredicate test) {
        hasUnpushedData = test;
    }

    /**
     * Loads this shard's part of the state that the previous process stored.
     *
     * @param onChange receives the whole state, now and after each change, and must persist it
     */
    void load(byte[] encoded, Consumer<byte[]> onChange) {
        trust.decode(encoded, partitions);
        restartChecks();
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
        restartChecks();
    }

    private void restartChecks() {
        restoredCheck.restart();
        trust.untrusted().forEach(onDue::accept);
        onView(ports.views().current());
    }

    /** Sets whether the cluster has begun a new term since this disk was restored. */
    void setClusterResumed(boolean resumed) {
        if (clusterResumed != resumed) {
            clusterResumed = resumed;
            onView(ports.views().current());
        }
    }

    /**
     * Stops waiting for the owners that no member of the new term has seen, because they did not return from a restore
     * of the cluster. The term alone does not prove that: it also rises when a running cluster's voters are restored or
     * down.
     */
    void stopAwaitingMissingOwners() {
        skipsMissingOwners = true;
        onView(ports.views().current());
    }

    /** {@link DiskIdentity#votesAfterEpoch} as of the last ring change. */
    public long restoredEpoch() {
        return restoredEpoch;
    }

    void setRestoredEpoch(long packedEpoch) {
        restoredEpoch = packedEpoch;
    }

    /**
     * Whether the cluster has begun a new term since this disk was restored, as it does when it resumes from a backup.
     */
    public boolean hasClusterResumed() {
        return clusterResumed || skipsMissingOwners;
    }

    /** Whether an owner's response is required before a restored partition is trusted. */
    private boolean isAwaited(int partition, int owner) {
        ClusterView view = ports.views().current();
        Ring ring = view.ring();
        if (ring != null && !new OwnerLiveness(view, ring).mustConsult(partition, owner)) {
            return false;
        }
        return !isMissingSinceRestore(partition, owner);
    }

    /** Whether a restored partition goes on without an owner, because the cluster has resumed without it. */
    public boolean isMissingSinceRestore(int partition, int owner) {
        return skipsMissingOwners
                && trust.level(partition) == Level.NOTHING
                && ports.views().current().peer(owner).liveness() == Liveness.UNKNOWN;
    }

    private void onChecked(int partition) {

        onDue.accept(partition);
        onView(ports.views().current());
    }

    /** Whether an untrusted partition is ready for an exchange with this owner, and still needs it. */
    public boolean needsExchange(int partition, int peer) {
        return trust.lacksExchange(partition, peer)
                && mayRegainTrust(partition)
                && !copying.containsKey(new Source(partition, peer));
    }

    /**
     * Handles a complete exchange with another owner, in which all differences were repaired. It counts once that
     * owner's purge ledger has been copied too. In this order, a concurrent purge cannot hide a delete: the owner had
     * either the tombstone during the exchange or the ledger entry afterwards.
     */
    public void onExchangeComplete(int partition, int peer) {
        Source source = new Source(partition, peer);
        Object token = new Object();
        if (!trust.lacksExchange(partition, peer)
                || needsCatchUp(partition)
                || copying.putIfAbsent(source, token) != null) {
            return;
        }
        copyLedger(partition, peer, copied -> {
            if (copying.remove(source, token) && copied) {
                recordExchange(partition, peer);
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

    private void recordExchange(int partition, int peer) {
        int[] others = otherOwners(partition);
        if (others != null) {
            trust.onExchangeComplete(partition, peer, others);
            reportUntrusted();
        }
    }

    /** Updates the owners that each untrusted partition waits for. */
    public void onView(ClusterView currentView) {
        if (currentView.ring() == null) {
            return;
        }
        for (int partition : trust.untrusted()) {
            int[] others = otherOwners(partition);
            if (others != null && mayRegainTrust(partition)) {
                trust.onOwnersChanged(partition, others);
                onDue.accept(partition);
            }
        }
        catchUp.startPass();
        reportUntrusted();
    }

    private void reportUntrusted() {
        int count = trust.untrusted().size();
        if (count != reportedUntrusted) {
            ports.repairMetrics().addUntrusted(count - reportedUntrusted);
            reportedUntrusted = count;
        }
    }

    /**
     * Returns the other owners to wait for: none if this node does not own the partition, and {@code null} if it has
     * not joined a ring.
     */
    private int @Nullable [] otherOwners(int partition) {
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
                .filter(owner -> owner != self && isAwaited(partition, owner));
    }
}
