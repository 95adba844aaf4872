package io.gramme.node.coordinator.list;

import io.gramme.node.coordinator.Coordinator;
import io.gramme.node.transport.AdminMessage.Scan;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives a listing access to partitions that belong to other shards of this node. */
public interface OtherShards {
    /** Returns a coordinator for any key. Calls and callbacks run on this shard's event loop. */
    Coordinator coordinator();

    /** Scans a local partition. The callback runs on this shard's loop, with {@code null} on failure. */
    void scan(Scan scan, Consumer<@Nullable ScanPage> onPage);
}
