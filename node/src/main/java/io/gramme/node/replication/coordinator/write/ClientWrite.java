package io.gramme.node.replication.coordinator.write;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.ring.Key;
import java.util.function.Consumer;

/**
 * A client's write, together with the state that all its steps need.
 *
 * @param bucket the bucket's settings at the start of the write
 * @param startNanos the start time
 */
record ClientWrite(
        Shard shard,
        ShardStore store,
        WriteRequest request,
        BucketSettings bucket,
        long startNanos,
        Consumer<WriteResult> onResult) {
    static ClientWrite of(Shard shard, ShardStore store, WriteRequest request, Consumer<WriteResult> onResult) {
        BucketSettings bucket = shard.ports.buckets().settings(request.key().bucket());
        return new ClientWrite(shard, store, request, bucket, shard.nowNanos(), onResult);
    }

    Key key() {
        return request.key();
    }

    /** The time after which replicas that have not responded count as slow. */
    long slowNanos() {
        return startNanos + shard.settings.slowMillis() * 1_000_000L;
    }

    long deadlineNanos() {
        return startNanos + request.budgetMillis() * 1_000_000L;
    }

    /** The client's remaining time; may be negative. */
    long leftMillis() {
        return (deadlineNanos() - shard.nowNanos()) / 1_000_000;
    }
}
