package io.gramme.node.replication.coordinator.list;

import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.range.RangeQuery;
import io.gramme.node.replication.coordinator.range.RangeResult;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives a listing access to partitions that belong to other shards of this node. */
public interface OtherShards {
    /** Returns a coordinator for any key. Calls and callbacks run on this shard's event loop. */
    Coordinator coordinator();

    /** Reads a range of names at quorum. The callback runs on this shard's loop. */
    void readRange(RangeQuery query, Consumer<RangeResult> onResult);

    /** Scans a local partition. The callback runs on this shard's loop, with {@code null} on failure. */
    void scan(Scan scan, Consumer<@Nullable ScanPage> onPage);
}
