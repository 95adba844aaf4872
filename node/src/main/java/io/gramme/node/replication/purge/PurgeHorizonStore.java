package io.gramme.node.replication.purge;

import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Stores the purge horizons of all partitions in one small cell: 8 big-endian bytes per partition, in order. Confined
 * to the control loop; each shard uses its own port.
 */
public final class PurgeHorizonStore {
    private final long[] horizons;
    private final CellWriter cell;
    private final SerialExecutor controlLoop;
    private long newestOfAll;

    /** @param stored the cell's content at startup, if any */
    public PurgeHorizonStore(int partitions, Optional<byte[]> stored, CellWriter cell, SerialExecutor controlLoop) {
        this.horizons = decode(partitions, stored);
        this.cell = cell;
        this.controlLoop = controlLoop;
        this.newestOfAll = Arrays.stream(horizons).max().orElse(0);
    }

    /** Returns the horizons in a cell's content, by partition. */
    public static long[] decode(int partitions, Optional<byte[]> stored) {
        long[] decoded = new long[partitions];
        stored.ifPresent(bytes -> ByteBuffer.wrap(bytes).asLongBuffer().get(decoded, 0, bytes.length / Long.BYTES));
        return decoded;
    }

    /** Returns the newest horizon of any partition. */
    public long newestOfAll() {
        return newestOfAll;
    }

    /** Creates the port for a shard's event loop. Call before any loop runs. */
    public PurgeHorizon port(SerialExecutor loop) {
        long[] localHorizons = horizons.clone();
        return new PurgeHorizon() {
            @Override
            public long newest(int partition) {
                return localHorizons[partition];
            }

            @Override
            public void raise(int partition, long hlc, Runnable onDurable) {
                localHorizons[partition] = Math.max(localHorizons[partition], hlc);
                controlLoop.execute(() -> write(partition, hlc, () -> loop.execute(onDurable)));
            }
        };
    }

    private void write(int partition, long hlc, Runnable onDurable) {
        if (horizons[partition] >= hlc) {
            cell.afterWrites(onDurable);
            return;
        }
        horizons[partition] = hlc;
        newestOfAll = Math.max(newestOfAll, hlc);
        ByteBuffer bytes = ByteBuffer.allocate(horizons.length * Long.BYTES);
        bytes.asLongBuffer().put(horizons);
        cell.write(bytes.array(), onDurable);
    }
}
