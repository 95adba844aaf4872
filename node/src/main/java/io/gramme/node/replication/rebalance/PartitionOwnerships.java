package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.replication.rebalance.PartitionOwnership.Cursor;
import io.gramme.node.replication.rebalance.PartitionOwnership.RingPosition;
import io.gramme.node.replication.rebalance.PartitionOwnership.State;
import io.gramme.ring.Epoch;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this node's role for each partition of one shard. Roles change with the ring and when their work completes,
 * and every change is persisted. On an owner, this class also counts the writes that missed a moving partition's target
 * replica set, and rejects them once the partition is sealed. Confined to the shard's event loop.
 */
final class PartitionOwnerships {
    private final ShardRebalancePorts ports;
    private final IntPredicate isInShard;
    private final OwnershipStore store;
    private final MissedWrites missedWrites = new MissedWrites();
    /** An array by partition, because each request looks up a role several times. */
    private final @Nullable PartitionOwnership[] ownerships = new PartitionOwnership[Partitions.MAX];

    private @Nullable Ring ring;
    private long epoch;

    PartitionOwnerships(int shard, ShardRebalancePorts ports, Shards sharding, OwnershipStore store) {
        this.ports = ports;
        this.isInShard = partition -> sharding.of(partition) == shard;
        this.store = store;
        this.epoch = store.epoch();
        store.ownerships().forEach((partition, ownership) -> {
            if (isInShard.test(partition)) {
                ownerships[partition] = ownership;
            }
        });
    }

    PartitionOwnership of(int partition) {
        PartitionOwnership ownership = ownerships[partition];
        return ownership == null ? PartitionOwnership.NONE : ownership;
    }

    void forEach(BiConsumer<Integer, PartitionOwnership> action) {
        for (int p = 0; p < ownerships.length; p++) {
            PartitionOwnership ownership = ownerships[p];
            if (ownership != null) {
                action.accept(p, ownership);
            }
        }
    }

    boolean anyMatch(Predicate<PartitionOwnership> condition) {
        for (PartitionOwnership ownership : ownerships) {
            if (ownership != null && condition.test(ownership)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the ring in use, or {@code null} before the first one. */
    @Nullable
    Ring ring() {
        return ring;
    }

    /** Applies a new ring version. Roles change only if there is a store in which to carry them out. */
    void applyRing(Ring newRing, boolean hasStore) {
        ring = newRing;
        if (!hasStore) {
            return;
        }
        Map<Integer, PartitionOwnership> changed = new HashMap<>();
        for (int p = 0; p < newRing.shape().partitions().count(); p++) {
            if (isInShard.test(p)) {
                PartitionOwnership ownership = of(p).afterRingChange(position(p));
                if (!ownership.equals(of(p))) {
                    changed.put(p, ownership);
                }
            }
        }
        epoch = newRing.epoch().packed();
        setOwnerships(changed);
    }

    /** Returns this node's position in the ring for a partition. */
    RingPosition position(int partition) {
        Ring currentRing = Invariants.checkNotNull(ring, "no ring");
        int self = ports.views().current().selfIndex();
        boolean gapless = epoch != 0 && Epoch.unpack(epoch).next().equals(currentRing.epoch());
        return new RingPosition(
                currentRing.isOwner(partition, self),
                currentRing.target(partition).contains(self),
                currentRing.changedAt(partition),
                gapless);
    }

    private void setOwnerships(Map<Integer, PartitionOwnership> changed) {
        changed.forEach((partition, ownership) -> ownerships[partition] = ownership);
        if (!changed.isEmpty()) {
            store.change(changed, epoch, ports.loop(), () -> {});
        }
    }

    /** Advances a partition's role after its work is complete. */
    void onWorkDone(int partition) {
        setOwnerships(Map.of(
                partition,
                of(partition).afterWorkDone(position(partition), ports.clock().wallMillis())));
    }

    /** Redirects a former owner's cleanup, so that it keeps data that the owners may have lost. */
    void overrideStates(Map<Integer, State> states) {
        Map<Integer, PartitionOwnership> changed = new HashMap<>();
        states.forEach((partition, state) -> changed.put(partition, PartitionOwnership.of(state)));
        setOwnerships(changed);
    }

    /** Records that a source owner's records have been copied up to the cursor. */
    void recordProgress(int partition, int source, Cursor cursor, boolean durable) {
        PartitionOwnership updated = of(partition).with(source, cursor);
        ownerships[partition] = updated;
        if (durable) {
            store.change(Map.of(partition, updated), epoch, ports.loop(), () -> {});
        }
    }

    /** Discards the cursors after a change of identity, because copied records may have been lost. */
    void discardCursors() {
        forEach((partition, ownership) -> ownerships[partition] = ownership.withoutCursors());
    }

    /** Counts a write that missed the target replica set. Returns {@code false} if it must be rejected. */
    boolean admitMissedWrite(int partition) {
        Ring currentRing = ring;
        if (currentRing != null
                && !currentRing.target(partition).isEmpty()
                && of(partition).sealedEpoch() == currentRing.changedAt(partition)) {
            return false;
        }
        missedWrites.increment(partition);
        return true;
    }

    /** Returns the partition's missed writes since the process started. */
    long missedWriteCount(int partition) {
        return missedWrites.count(partition);
    }

    /** Returns the moving partitions that this node owns. */
    List<SourceState> sourceStates() {
        List<SourceState> states = new ArrayList<>();
        Ring currentRing = ring;
        if (currentRing == null || currentRing.ownership().movingCount() == 0) {
            return states;
        }
        forEach((partition, ownership) -> {
            if (ownership.state() == State.OWNER
                    && !currentRing.target(partition).isEmpty()) {
                long attemptEpoch = currentRing.changedAt(partition);
                states.add(new SourceState(
                        partition,
                        attemptEpoch,
                        ports.bootCounter(),
                        missedWrites.count(partition),
                        ownership.sealedEpoch() == attemptEpoch));
            }
        });
        return states;
    }

    /**
     * Seals the partitions that have had no missed write since they were reported. {@code onSealed} runs on this event
     * loop once the seals are durable.
     */
    void seal(List<SourceState> requested, Consumer<List<Integer>> onSealed) {
        Map<Integer, PartitionOwnership> changed = new HashMap<>();
        for (SourceState reported : requested) {
            if (maySeal(reported)) {
                changed.put(reported.partition(), of(reported.partition()).withSeal(reported.targetEpoch()));
            }
        }
        changed.forEach((partition, ownership) -> ownerships[partition] = ownership);
        List<Integer> sealed = List.copyOf(changed.keySet());
        store.change(changed, epoch, ports.loop(), () -> onSealed.accept(sealed));
    }

    private boolean maySeal(SourceState reported) {
        int p = reported.partition();
        Ring currentRing = ring;
        boolean isMoving = currentRing != null
                && of(p).state() == State.OWNER
                && currentRing.changedAt(p) == reported.targetEpoch()
                && !currentRing.target(p).isEmpty();
        boolean unchanged =
                reported.bootCounter() == ports.bootCounter() && reported.missedWrites() == missedWrites.count(p);
        return isMoving && (unchanged || of(p).sealedEpoch() == reported.targetEpoch());
    }
}
