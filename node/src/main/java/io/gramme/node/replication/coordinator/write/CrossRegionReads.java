package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Gather;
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
import io.gramme.node.store.storage.Cause;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Epoch;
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

/**
 * Reads a document from the owners of all regions, and merges their records into this owner's copy. Any of them may
 * have coordinated a patch, so only such a read shows every copy of a retried patch.
 *
 * <p>A patch must not wait for another region. The read that allows old receipts to be dropped therefore runs in the
 * background, and the key's next commit drops them. Confined to the shard's event loop.
 */
final class CrossRegionReads {
    private static final int MOST_IN_FLIGHT = 64;
    private static final int MOST_REMEMBERED = 4_096;
    private static final long BUDGET_MILLIS = 5_000;

    private final Shard shard;
    private final Set<Key> inFlight = new HashSet<>();
    /** The complete reads that no commit has used yet, oldest first. */
    private final Map<Key, Completed> completed = new LinkedHashMap<>();

    /** @param beganMillis the wall-clock time at which the read began */
    private record Completed(ShardStore store, Epoch epoch, long beganMillis) {}

    CrossRegionReads(Shard shard) {
        this.shard = shard;
    }

    /** Whether the partition's owners are settled and up in all regions, so that a read can reach them all. */
    static boolean isPossible(Route route) {
        Ring ring = route.ring();
        return !ring.isMovingAnywhere(route.partition())
                && ring.regions().all().stream().allMatch(Region::isServing)
                && Arrays.stream(ring.ownersEverywhere(route.partition()))
                        .allMatch(new OwnerLiveness(route.view(), ring)::isUp);
    }

    /** Whether a background read of the key may start now. */
    boolean mayBegin(Route route, Key key) {
        return inFlight.size() < MOST_IN_FLIGHT && !inFlight.contains(key) && isPossible(route);
    }

    /** Starts a background read, whose success {@link #take} reports. Call only if it {@link #mayBegin}. */
    void begin(ShardStore store, Route route, Key key, Runnable onFailed) {
        Completed result =
                new Completed(store, route.ring().epoch(), shard.ports.clock().wallMillis());
        inFlight.add(key);
        read(store, route, key, BUDGET_MILLIS, complete -> {
            inFlight.remove(key);
            if (!complete) {
                onFailed.run();
                return;
            }
            if (completed.size() == MOST_REMEMBERED) {
                completed.remove(completed.keySet().iterator().next());
            }
            completed.put(key, result);
        });
    }

    /**
     * Consumes the key's last background read.
     *
     * @return the wall-clock time at which it began, or 0 if there is none for this store and ring version
     */
    @SuppressWarnings("ReferenceEquality") // a new identity comes with a new store
    long take(ShardStore store, Route route, Key key) {
        Completed read = completed.remove(key);
        boolean valid = read != null
                && read.store == store
                && read.epoch.equals(route.ring().epoch());
        return read != null && valid ? read.beganMillis : 0;
    }

    /** @param onEnd receives whether all other owners responded and the local copy now contains their records */
    void read(ShardStore store, Route route, Key key, long budgetMillis, Consumer<Boolean> onEnd) {
        Ring ring = route.ring();
        List<Integer> others = Arrays.stream(ring.ownersEverywhere(route.partition()))
                .filter(owner -> owner != route.preferences().self())
                .boxed()
                .toList();
        ReplicaRead read =
                new ReplicaRead(route.partition(), ReplicaSetVersion.exactly(ring.epoch()), ReadMode.FULL, key);
        Gather.<Integer, Boolean>each(
                others,
                (owner, answer) -> shard.ask(ring, owner, read, budgetMillis, new Shard.OnAnswer() {
                    @Override
                    public void onReply(Reply reply) {
                        answer.accept(absorb(store, read, reply));
                    }

                    @Override
                    public void onFailure(PeerFailure failure) {
                        answer.accept(false);
                    }
                }),
                answers -> onEnd.accept(!answers.contains(false)));
    }

    /** Returns whether the reply is an owner's, and the local copy now contains it. */
    @SuppressWarnings("ReferenceEquality") // a new identity comes with a new store
    private boolean absorb(ShardStore store, ReplicaRead read, Reply reply) {
        if (reply instanceof ReadAbsent absent) {
            return !absent.fromHint();
        }
        if (!(reply instanceof ReadRecord found) || found.fromHint() || shard.store() != store) {
            return false;
        }
        try {
            KeyRecord record = RecordCodec.decode(found.record());
            return shard.ownedCopy(store, read.partition(), read.key())
                            .receive(Storage.WriteKind.RELIEF, Cause.REPAIR, record, durability -> {})
                            .refusal()
                    == null;
        } catch (MalformedRecordException malformed) {
            return false;
        }
    }
}
