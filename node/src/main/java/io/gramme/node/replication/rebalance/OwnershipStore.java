package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.LocalIdentity;
import io.gramme.node.replication.rebalance.OwnershipCodec.Stored;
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
final class OwnershipStore {
    private final CellWriter cell;
    private final LocalIdentity identity;
    private final SerialExecutor control;
    private final Map<Integer, PartitionOwnership> ownerships;
    private long epoch;
    private List<Runnable> pendingCallbacks = new ArrayList<>();
    private boolean writing;
    private boolean dirty;

    /** @param stored the cell's content at startup */
    OwnershipStore(CellWriter cell, LocalIdentity identity, SerialExecutor control, Optional<Stored> stored) {
        this.cell = cell;
        this.identity = identity;
        this.control = control;
        this.ownerships = new TreeMap<>(stored.map(Stored::ownerships).orElse(Map.of()));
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
        return bytes.isPresent() ? Optional.of(OwnershipCodec.decode(bytes.get())) : Optional.empty();
    }

    /** Returns the current roles. Call before any shard runs, or on the control loop. */
    Map<Integer, PartitionOwnership> ownerships() {
        return Collections.unmodifiableMap(new TreeMap<>(ownerships));
    }

    /** Returns the packed epoch of the last ring applied to the roles, 0 for none. */
    long epoch() {
        return epoch;
    }

    /** Discards the cursors, because a disk that lost data may have lost copied records too. */
    void discardCursors() {
        ownerships.replaceAll((partition, ownership) -> ownership.withoutCursors());
    }

    /**
     * Changes roles. Callable from any event loop.
     *
     * @param ringEpoch the last ring applied to them
     * @param onDurable runs on the caller's loop once the change is durable
     */
    void change(Map<Integer, PartitionOwnership> changed, long ringEpoch, SerialExecutor caller, Runnable onDurable) {
        Map<Integer, PartitionOwnership> copy = new TreeMap<>(changed);
        control.execute(() -> {
            ownerships.putAll(copy);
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
        Stored stored = new Stored(identity.current().node(), identity.current().generation(), epoch, ownerships);
        cell.write(OwnershipCodec.encode(stored), () -> {
            writing = false;
            callbacks.forEach(Runnable::run);
            writeNext();
        });
    }
}
