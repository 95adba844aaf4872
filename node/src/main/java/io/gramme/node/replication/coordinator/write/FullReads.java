package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RecordedRequest;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a key is read from all its owners, and reads those of other regions. Only owners coordinate
 * patches, so such a full read shows every patch that was applied, and old receipts and expired entries are dropped only after one, as are a plain key's requests from an outage. It also
 * proves that whatever a client's context covers beyond the record has been purged or trimmed.
 *
 * <p>A patch must not wait for another region. With several regions, the read for old receipts therefore runs in the
 * background, and the key's next commit drops them. Confined to the shard's event loop.
 */
final class FullReads {
    /** The number of a plain key's requests from an outage that justifies a read from all owners. */
    private static final int MIN_UNSETTLED = 3;

    private static final int MAX_IN_FLIGHT = 64;
    private static final int MAX_COMPLETED = 4_096;
    private static final long BUDGET_MILLIS = 5_000;
    private static final long BACKOFF_NANOS = 5_000_000_000L;

    private final Shard shard;
    private final Set<Key> inFlight = new HashSet<>();
    /** The complete reads that no commit has used yet, oldest first. */
    private final Map<Key, Completed> completed = new LinkedHashMap<>();

    private @Nullable Long lastFailureNanos;

    /** @param startMillis the wall-clock time at which the read began */
    private record Completed(ShardStore store, Epoch epoch, long startMillis) {}

    FullReads(Shard shard) {
        this.shard = shard;
    }

    /** Whether a commit should first read all owners itself, which it does only if they are in one region. */
    boolean isNeededBeforeCommit(Route route, KeyRecord local, boolean isPatch, boolean lacksContext) {
        return !route.ring().regions().isMultiRegion()
                && (lacksContext
                        || (route.ring().target(route.partition()).isEmpty() && isCleanupDue(route, local, isPatch)))
                && Arrays.stream(route.preferences().owners()).allMatch(route.preferences()::isUsable);
    }

    /** Pauses the reads for old receipts, so that a slow owner delays few patches. */
    void onFailed() {
        lastFailureNanos = shard.nowNanos();
    }

    private boolean isCleanupDue(Route route, KeyRecord local, boolean isPatch) {
        if (lastFailureNanos != null && shard.nowNanos() - lastFailureNanos < BACKOFF_NANOS) {
            return false;
        }
        long wallMillis = shard.ports.clock().wallMillis();
        if (isPatch) {
            return PatchReceipts.needsCleanup(local, wallMillis) || mayLackRenewal(route, local);
        }
        return RecordedRequest.countWithTwin(local, RequestId.endedUpToHlc(wallMillis)) >= shard.scaled(MIN_UNSETTLED)
                && RecordedRequest.countWithTwin(local, shard.outages.affectedUpToHlc()) > 0
                && shard.responsiveOwners(route)
                        == route.preferences().current().size();
    }

    /** Whether the record has expired entries, which another owner may have renewed. */
    boolean mayLackRenewal(Route route, KeyRecord record) {
        long wallMillis = shard.ports.clock().wallMillis();
        return route.ring().level().allows(FeatureLevel.PATH_OPERATIONS)
                && record.siblings().stream()
                        .anyMatch(entry ->
                                !entry.content().tombstone() && !entry.content().isLiveAt(wallMillis));
    }

    /** Whether there are several regions, and the partition's owners are settled and up in all of them. */
    static boolean canReadAcrossRegions(Route route) {
        Ring ring = route.ring();
        return ring.regions().isMultiRegion()
                && !ring.isMovingAnywhere(route.partition())
                && ring.regions().all().stream().allMatch(Region::isServing)
                && Arrays.stream(ring.ownersInAllRegions(route.partition()))
                        .allMatch(new OwnerLiveness(route.view(), ring)::isUp);
    }

    /**
     * Consumes the key's last background read, or starts one for a later commit if there is something to drop.
     *
     * @return the wall-clock time at which it began, or 0 if there is none for this store and ring version
     */
    @SuppressWarnings("ReferenceEquality") // a new identity comes with a new store
    long takeReadStartMillis(ClientWrite write, Route route, KeyRecord local, boolean isPatch) {
        ShardStore store = write.store();
        Key key = write.key();
        Completed read = completed.remove(key);
        if (read != null && read.store == store && read.epoch.equals(route.epoch())) {
            return read.startMillis;
        }
        boolean hasCapacity = inFlight.size() < shard.scaled(MAX_IN_FLIGHT) && !inFlight.contains(key);
        if (hasCapacity && canReadAcrossRegions(route) && isCleanupDue(route, local, isPatch)) {
            readInBackground(store, route, key);
        }
        return 0;
    }

    private void readInBackground(ShardStore store, Route route, Key key) {
        Completed result =
                new Completed(store, route.epoch(), shard.ports.clock().wallMillis());
        inFlight.add(key);
        readAcrossRegions(store, route, key, BUDGET_MILLIS, complete -> {
            inFlight.remove(key);
            if (!complete) {
                onFailed();
                return;
            }
            if (completed.size() == shard.scaled(MAX_COMPLETED)) {
                completed.remove(completed.keySet().iterator().next());
            }
            completed.put(key, result);
        });
    }

    /** @param onEnd receives whether all other owners responded and the local copy now contains their records */
    void readAcrossRegions(ShardStore store, Route route, Key key, long budgetMillis, Consumer<Boolean> onEnd) {
        Ring ring = route.ring();
        List<Integer> others = Arrays.stream(ring.ownersInAllRegions(route.partition()))
                .filter(owner -> owner != route.preferences().self())
                .boxed()
                .toList();
        Consumer<Boolean> onComplete = shard.inFlight.track(key, (int) budgetMillis, onEnd, () -> false);
        ReplicaRead read =
                new ReplicaRead(route.partition(), ReplicaSetVersion.exactly(ring.epoch()), ReadMode.FULL, key);
        ScatterGather.<Integer, Boolean>queryEach(
                others,
                (owner, onDone) -> shard.send(ring, owner, read, budgetMillis, new Shard.ReplyCallback() {
                    @Override
                    public void onReply(Reply reply) {
                        onDone.accept(mergeReply(store, read, reply));
                    }

                    @Override
                    public void onFailure(PeerFailure failure) {
                        onDone.accept(false);
                    }
                }),
                results -> onComplete.accept(!results.contains(false)));
    }

    /** Returns whether the reply is an owner's, and the local copy now contains it. */
    @SuppressWarnings("ReferenceEquality") // a new identity comes with a new store
    private boolean mergeReply(ShardStore store, ReplicaRead read, Reply reply) {
        if (reply instanceof ReadAbsent absent) {
            return !absent.fromHint();
        }
        if (!(reply instanceof ReadRecord found) || found.fromHint() || shard.store() != store) {
            return false;
        }
        try {
            KeyRecord record = RecordCodec.decode(found.record());
            return shard.ownedCopy(store, read.partition(), read.key())
                            .receive(Storage.WriteKind.REPAIR, ChangeCause.REPAIR, record, durability -> {})
                            .refusal()
                    == null;
        } catch (MalformedRecordException e) {
            return false;
        }
    }
}
