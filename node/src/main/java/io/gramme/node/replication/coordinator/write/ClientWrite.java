package io.gramme.node.replication.coordinator.write;

import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.relay.Relays;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's write, together with the state that all its steps need.
 *
 * @param bucket the bucket's settings at the start of the write
 * @param startNanos the start time
 * @param remoteRecord the key's record in all regions that the write's conditions concern, or {@code null} if it was
 *     not read or there is none
 * @param onLocalEnd called when replication in this region has a result, even if the client waits for other regions
 * @param appliedMillis the wall-clock time at which a document was changed, or 0. The response shows its state at that
 *     time, because it may expire before the replicas respond
 */
record ClientWrite(
        Shard shard,
        Relays relays,
        ShardStore store,
        WriteRequest request,
        BucketSettings bucket,
        long startNanos,
        @Nullable KeyRecord remoteRecord,
        Consumer<WriteResult> onResult,
        Runnable onLocalEnd,
        long appliedMillis) {
    static ClientWrite of(
            LocalWrites localWrites, ShardStore store, WriteRequest request, Consumer<WriteResult> onResult) {
        Shard shard = localWrites.shard;
        BucketSettings bucket = shard.ports.buckets().settings(request.key().bucket());
        return new ClientWrite(
                shard, localWrites.relays, store, request, bucket, shard.nowNanos(), null, onResult, () -> {}, 0);
    }

    /**
     * Returns this write after a read from other regions. Its start time is reset, so that its replicas do not seem
     * slow.
     */
    ClientWrite afterRemoteRead(@Nullable KeyRecord mergedRecord) {

        return new ClientWrite(
                shard, relays, store, request, bucket, shard.nowNanos(), mergedRecord, onResult, onLocalEnd, 0);
    }

    /** Returns a write with this one's times that stands for several patches. */
    ClientWrite forSharedCommit(
            WriteRequest common, Consumer<WriteResult> onCommonResult, Runnable onCommitEnd, long wallMillis) {
        return new ClientWrite(
                shard,
                relays,
                store,
                common,
                bucket,
                startNanos,
                remoteRecord,
                onCommonResult,
                onCommitEnd,
                wallMillis);
    }

    RegionQuorum regions() {
        return Quorums.writeRegions(request.options(), bucket);
    }

    Key key() {
        return request.key();
    }

    /** The time after which replicas that have not responded count as slow. */
    long slowAtNanos() {
        return startNanos + shard.settings.fallbackDelayMillis() * 1_000_000L;
    }

    long deadlineNanos() {
        return request.deadline().dueNanos();
    }

    /** The client's remaining time; may be negative. */
    long remainingMillis() {
        return request.deadline().millisUntilDue(shard.nowNanos());
    }
}
