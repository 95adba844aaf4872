package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.replication.rebalance.PartitionRoleCodec.Stored;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Persists the node's partition roles. Shards keep the roles of their own partitions and submit every change here.
 * Changes from one event loop task, and those that arrive during a write, are batched into one write.
 *
 * <p>Confined to the control loop, except for {@link #change}. Cursors are valid only for the identity under which they
 * were recorded, because a disk that lost data has a new generation.
 */
final class PartitionRoleStore {
    private final CellWriter cell;
    private final LocalIdentity identity;
    private final SerialExecutor control;
    private final Map<Integer, PartitionRole> roles;
    private long epoch;
    private List<Runnable> pendingCallbacks = new ArrayList<>();
    private boolean writing;
    private boolean dirty;

    /** @param stored the cell's content at startup */
    PartitionRoleStore(CellWriter cell, LocalIdentity identity, SerialExecutor control, Optional<Stored> stored) {
        this.cell = cell;
        this.identity = identity;
        this.control = control;
        this.roles = new TreeMap<>(stored.map(Stored::roles).orElse(Map.of()));
        this.epoch = stored.map(Stored::epoch).orElse(0L);
        boolean sameIdentity = stored.filter(
                        saved -> saved.node().equals(identity.current().node())
                                && saved.generation() == identity.current().generation())
                .isPresent();
        if (!sameIdentity) {
            discardCursors();
        }
    }

    /**
     * Reads the cell. Blocks.
     *
     * @throws IOException if the disk fails or the cell is malformed
     */
    static Optional<Stored> read(DurableCell cell) throws IOException {
        Optional<byte[]> bytes = cell.read();
        return bytes.isPresent() ? Optional.of(PartitionRoleCodec.decode(bytes.get())) : Optional.empty();
    }

    /** Returns the current roles. Call before any shard runs, or on the control loop. */
    Map<Integer, PartitionRole> roles() {
        return Collections.unmodifiableMap(new TreeMap<>(roles));
    }

    /** Returns the packed epoch of the last ring applied to the roles, 0 for none. */
    long epoch() {
        return epoch;
    }

    /** Discards the cursors, because a disk that lost data may have lost copied records too. */
    void discardCursors() {
        roles.replaceAll((partition, role) -> role.withoutCursors());
    }

    /**
     * Changes roles. Callable from any event loop.
     *
     * @param ringEpoch the last ring applied to them
     * @param onDurable runs on the caller's loop once the change is durable
     */
    void change(Map<Integer, PartitionRole> changed, long ringEpoch, SerialExecutor caller, Runnable onDurable) {
        Map<Integer, PartitionRole> copy = new TreeMap<>(changed);
        control.execute(() -> {
            roles.putAll(copy);
            epoch = Math.max(epoch, ringEpoch);
            pendingCallbacks.add(() -> caller.execute(onDurable));
            dirty = true;
            writeNext();
        });
    }

    private void writeNext() {
        if (writing || !dirty) {
            return;
        }
        writing = true;
        dirty = false;
        List<Runnable> callbacks = pendingCallbacks;
        pendingCallbacks = new ArrayList<>();
        Stored stored = new Stored(identity.current().node(), identity.current().generation(), epoch, roles);
        cell.write(PartitionRoleCodec.encode(stored), () -> {
            writing = false;
            callbacks.forEach(Runnable::run);
            writeNext();
        });
    }
}
