package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.TransferMessage.Owned;
import io.gramme.node.replication.rebalance.PartitionRole.Cursor;
import io.gramme.node.replication.rebalance.PartitionRole.RingPosition;
import io.gramme.node.replication.rebalance.PartitionRole.State;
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
final class PartitionRoles {
    private final ShardRebalancePorts ports;
    private final IntPredicate ofShard;
    private final PartitionRoleStore store;
    private final MissedWrites missed = new MissedWrites();
    /** An array by partition, because each request looks up a role several times. */
    private final @Nullable PartitionRole[] roles = new PartitionRole[Partitions.MAX];

    private @Nullable Ring ring;
    private long epoch;

    PartitionRoles(int shard, ShardRebalancePorts ports, Shards division, PartitionRoleStore store) {
        this.ports = ports;
        this.ofShard = partition -> division.of(partition) == shard;
        this.store = store;
        this.epoch = store.epoch();
        store.roles().forEach((partition, role) -> {
            if (ofShard.test(partition)) {
                roles[partition] = role;
            }
        });
    }

    PartitionRole of(int partition) {
        PartitionRole role = roles[partition];
        return role == null ? PartitionRole.NONE : role;
    }

    void forEach(BiConsumer<Integer, PartitionRole> action) {
        for (int p = 0; p < roles.length; p++) {
            PartitionRole role = roles[p];
            if (role != null) {
                action.accept(p, role);
            }
        }
    }

    boolean any(Predicate<PartitionRole> condition) {
        for (PartitionRole role : roles) {
            if (role != null && condition.test(role)) {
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
    void follow(Ring next, boolean hasStore) {
        ring = next;
        if (!hasStore) {
            return;
        }
        Map<Integer, PartitionRole> changed = new HashMap<>();
        for (int p = 0; p < next.shape().partitions().count(); p++) {
            if (ofShard.test(p)) {
                PartitionRole role = of(p).under(position(p));
                if (!role.equals(of(p))) {
                    changed.put(p, role);
                }
            }
        }
        epoch = next.epoch().packed();
        become(changed);
    }

    /** Returns this node's position in the ring for a partition. */
    RingPosition position(int partition) {
        Ring now = Invariants.present(ring, "no ring");
        int self = ports.views().current().selfIndex();
        boolean gapless = epoch != 0 && Epoch.unpack(epoch).next().equals(now.epoch());
        return new RingPosition(
                now.isOwner(partition, self), now.target(partition).contains(self), now.changedAt(partition), gapless);
    }

    private void become(Map<Integer, PartitionRole> changed) {
        changed.forEach((partition, role) -> roles[partition] = role);
        if (!changed.isEmpty()) {
            store.change(changed, epoch, ports.loop(), () -> {});
        }
    }

    /** Advances a partition's role after its work is complete. */
    void done(int partition) {
        become(Map.of(
                partition, of(partition).done(position(partition), ports.clock().wallMillis())));
    }

    /** Redirects a former owner's cleanup, so that it keeps data that the owners may have lost. */
    void redirect(Map<Integer, State> states) {
        Map<Integer, PartitionRole> changed = new HashMap<>();
        states.forEach((partition, state) -> changed.put(partition, PartitionRole.of(state)));
        become(changed);
    }

    /** Records that a source owner's records have been copied up to the cursor. */
    void copied(int partition, int source, Cursor cursor, boolean durable) {
        PartitionRole next = of(partition).with(source, cursor);
        roles[partition] = next;
        if (durable) {
            store.change(Map.of(partition, next), epoch, ports.loop(), () -> {});
        }
    }

    /** Discards the cursors after a change of identity, because copied records may have been lost. */
    void voidCursors() {
        forEach((partition, role) -> roles[partition] = role.withoutCursors());
    }

    /** Counts a write that missed the target replica set. Returns {@code false} if it must be rejected. */
    boolean noteMissed(int partition) {
        Ring now = ring;
        if (now != null && !now.target(partition).isEmpty() && of(partition).sealedAt() == now.changedAt(partition)) {
            return false;
        }
        missed.note(partition);
        return true;
    }

    /** Returns the partition's missed writes since the process started. */
    long missed(int partition) {
        return missed.count(partition);
    }

    /** Returns the moving partitions that this node owns. */
    List<Owned> owned() {
        List<Owned> owned = new ArrayList<>();
        Ring now = ring;
        if (now == null || now.ownership().pending() == 0) {
            return owned;
        }
        forEach((partition, role) -> {
            if (role.state() == State.OWNER && !now.target(partition).isEmpty()) {
                long attempt = now.changedAt(partition);
                owned.add(new Owned(
                        partition, attempt, ports.boot(), missed.count(partition), role.sealedAt() == attempt));
            }
        });
        return owned;
    }

    /**
     * Seals the partitions that have had no missed write since they were reported. {@code onSealed} runs on this event
     * loop once the seals are durable.
     */
    void seal(List<Owned> requested, Consumer<List<Integer>> onSealed) {
        Map<Integer, PartitionRole> changed = new HashMap<>();
        for (Owned each : requested) {
            if (maySeal(each)) {
                changed.put(each.partition(), of(each.partition()).sealed(each.attempt()));
            }
        }
        changed.forEach((partition, role) -> roles[partition] = role);
        List<Integer> sealed = List.copyOf(changed.keySet());
        store.change(changed, epoch, ports.loop(), () -> onSealed.accept(sealed));
    }

    private boolean maySeal(Owned reported) {
        int p = reported.partition();
        Ring now = ring;
        boolean moves = now != null
                && of(p).state() == State.OWNER
                && now.changedAt(p) == reported.attempt()
                && !now.target(p).isEmpty();
        boolean asReported = reported.boot() == ports.boot() && reported.marks() == missed.count(p);
        return moves && (asReported || of(p).sealedAt() == reported.attempt());
    }
}
