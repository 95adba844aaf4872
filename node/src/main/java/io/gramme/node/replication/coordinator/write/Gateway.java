package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.metrics.AdmissionMetrics.RequestOrigin;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.RequestedQuorum;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.LocalCopy;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.ring.Key;
import java.util.function.Consumer;

/**
 * Stores records from other regions in this one. An owner of the key merges the record into its copy and replicates it
 * like the retry of a write: without a new dot, and with this region's own quorum, fallbacks, hints and target replica
 * set. The record is never relayed again. Confined to the shard's event loop.
 */
public final class Gateway {
    private final Shard shard;

    /**
     * A record from another region.
     *
     * @param record the encoded record
     * @param kind {@code FOREGROUND} for a relay. {@code TRANSFER} and {@code ANTI_ENTROPY} mark background work; only
     *     the latter may use the disk space above the watermark
     */
    public record Incoming(Key key, byte[] record, WriteKind kind, RequestedQuorum quorum) {
        /** Creates a record that needs the bucket's W. */
        public Incoming(Key key, byte[] record, WriteKind kind) {
            this(key, record, kind, RequestedQuorum.DEFAULT);
        }
    }

    /** The result of {@link #store}. */
    public enum Result {
        /**
         * W replicas, at least one of them an owner, hold the record as durably as a client's write; or it is purged.
         */
        STORED,
        /** Too few replicas acknowledged in time. Some may hold the record. */
        QUORUM_MISSED,
        /** Nothing was stored, because this node does not currently hold the partition. */
        NOT_READY,
        /** Nothing was stored, because too many replica requests are in flight on this shard. */
        OVERLOADED,
        /** Nothing was stored, because the record cannot be decoded. */
        MALFORMED
    }

    public Gateway(Shard shard) {
        this.shard = shard;
    }

    /**
     * Stores a record of one of this shard's partitions. It counts as one replica request at the admission gate until
     * it has a result, so a caller with many records should keep only a few dozen in flight.
     *
     * @param onResult called exactly once, possibly within this call
     */
    public void store(Incoming incoming, int budgetMillis, Consumer<Result> onResult) {
        if (!shard.ports.gate().tryAdmit(RequestOrigin.REPLICA)) {
            onResult.accept(Result.OVERLOADED);
            return;
        }
        long deadlineNanos = shard.nowNanos() + budgetMillis * 1_000_000L;
        Consumer<Result> leave = result -> {
            shard.ports.gate().leave(RequestOrigin.REPLICA);
            onResult.accept(result);
        };
        Key key = incoming.key();
        Consumer<Result> onDone = shard.inFlight.track(key, budgetMillis, leave, () -> Result.QUORUM_MISSED);
        Runnable task = () -> shard.contain(key, () -> start(incoming, deadlineNanos, onDone));
        if (shard.prefetcher().mustWait(key, Part.RECORD)) {
            shard.prefetcher().whenCached(key, Part.RECORD, incoming.record().length, task);
        } else {
            task.run();
        }
    }

    private void start(Incoming incoming, long deadlineNanos, Consumer<Result> onDone) {
        Key key = incoming.key();
        ShardStore store = shard.store();
        Route route = shard.route(key);
        if (store == null
                || route == null
                || !route.preferences().selfIsOwner()
                || !store.targetMisses().mayMerge(route.partition())) {
            onDone.accept(Result.NOT_READY);
            return;
        }
        KeyRecord record;
        try {
            record = RecordCodec.decode(incoming.record());
        } catch (MalformedRecordException e) {
            onDone.accept(Result.MALFORMED);
            return;
        }
        if (isPurged(store, key, record)) {
            onDone.accept(Result.STORED);
        } else if (shard.nowNanos() - deadlineNanos >= 0) {
            onDone.accept(Result.QUORUM_MISSED);
        } else {
            ConsistencyLevel level = levelOf(incoming, route);
            LocalCopy copy = shard.ownedCopy(store, route.partition(), key);
            long slowAtNanos = shard.nowNanos() + shard.settings.fallbackDelayMillis() * 1_000_000L;
            Replication.replicateRecord(
                    new Arrival(
                            shard,
                            store,
                            key,
                            record,
                            incoming.kind(),
                            new RequestTimeline(),
                            slowAtNanos,
                            deadlineNanos,
                            onDone),
                    level,
                    new Replication.Round(route, copy, new WriteCore(level, route.preferences()), 0),
                    incoming.record());
        }
    }

    /**
     * Whether the record contains only values that were purged. Every owner then has their tombstone or a ledger entry.
     * A fallback has neither, so the record must not become a hint.
     */
    private static boolean isPurged(ShardStore store, Key key, KeyRecord record) {
        KeyRecord purged = store.records().purgedRecord(key);
        return purged != null
                && !key.isStrong()
                && !record.hasOnlyTombstones()
                && purged.context().covers(record.context());
    }

    private ConsistencyLevel levelOf(Incoming incoming, Route route) {
        BucketSettings bucket = shard.ports.buckets().settings(incoming.key().bucket());
        ConsistencyLevel level = Quorums.relayedWrite(incoming.quorum(), bucket, shard.settings, route);
        return incoming.key().isStrong()
                ? new ConsistencyLevel(level.count(), level.ownersNeeded(), false, level.majority())
                : level;
    }

    private record Arrival(
            Shard shard,
            ShardStore store,
            Key key,
            KeyRecord record,
            WriteKind kind,
            RequestTimeline phases,
            long slowAtNanos,
            long deadlineNanos,
            Consumer<Result> onDone)
            implements Replication.Subject {
        @Override
        public void onQuorum(QuorumResult result, Replication.Round round) {
            onDone.accept(result.failure() == null ? Result.STORED : Result.QUORUM_MISSED);
        }
    }
}
