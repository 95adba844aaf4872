package io.gramme.node.replication.coordinator.shard;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the memory for the record that a request is going to load, by the size in the storage index. Confined to the
 * shard's event loop, and to steps that have waited for the key in the prefetcher.
 */
public final class RecordMemory {
    /** A read holds the record, and renders or encodes it. */
    private static final int READ_COPIES = 2;

    /** A change holds the old record, the encoded new one and a message. */
    private static final int CHANGE_COPIES = 3;
    /** A parsed document of tiny fields has up to this many times its size. The limit on fields caps that. */
    private static final int DOCUMENT_FACTOR = 22;

    private static final long MAX_DOCUMENT_BYTES = 6 << 20;

    private final Shard shard;

    /** The work that needs the record. */
    public interface Step<R> {
        /** @param hasWaited whether the request had to wait, so that any state may have changed */
        void run(boolean hasWaited, Consumer<R> onResult);
    }

    RecordMemory(Shard shard) {
        this.shard = shard;
    }

    /** The size of this node's copy of a key, or 0. */
    private long storedBytes(Key key, boolean isOwner) {
        ShardStore store = shard.store();
        KeySpace space = isOwner ? KeySpace.LIVE : KeySpace.HINT;
        return store != null && store.records().storage().header(space, key) instanceof Storage.HeaderFound found
                ? found.payloadBytes()
                : 0;
    }

    /**
     * Runs a step that this node coordinates once there is room, or fails the request after half of its time. The step
     * must not forward the request, because the other node may be waiting for this one's memory.
     */
    public <R> void await(KeyRequest<R> request, Route route, Consumer<R> onResult, Step<R> step) {
        boolean isWrite = request instanceof WriteRequest;
        long storedBytes = storedBytes(request.key(), route.preferences().selfIsOwner());
        long bytes = (isWrite ? CHANGE_COPIES : READ_COPIES) * storedBytes + request.valueBytes();
        if (isWrite
                && shard.ports.buckets().settings(request.key().bucket()).siblings() == BucketSettings.Siblings.MERGE) {
            bytes += Math.min(DOCUMENT_FACTOR * (storedBytes + request.valueBytes()), MAX_DOCUMENT_BYTES);
        }
        if (bytes <= MemoryBudget.TINY_BYTES) {
            // The limit on requests in flight bounds these.
            step.run(false, onResult);
            return;
        }
        MemoryHold hold = shard.ports
                .memory()
                .hold(MemoryPool.RECORDS)
                .within(shard.ports.buckets().share(request.key().bucket()));
        Consumer<R> onDone = shard.inFlight.track(
                request.key(),
                shard.budgetMillis(request),
                result -> {
                    hold.release();
                    onResult.accept(result);
                },
                () -> request.failed(Failures.internal(isWrite ? Outcome.UNKNOWN : Outcome.NONE)));
        boolean[] hasReturned = {false};
        hold.await(bytes, shard.budgetMillis(request) / 2, shard.ports.timers(), reserved -> {
            boolean hasWaited = hasReturned[0];
            if (!reserved || (hasWaited && request.deadline().millisUntilDue(shard.nowNanos()) <= 0)) {
                onDone.accept(request.failed(RequestFailure.memoryFull()));
            } else {
                shard.contain(request.key(), () -> step.run(hasWaited, onDone));
            }
        });
        hasReturned[0] = true;
    }

    /** Reserves the record of a strong key for its proposer. Returns {@code null} if there is no room. */
    public @Nullable MemoryHold tryHoldForProposer(Key key) {
        return tryHold(MemoryPool.RECORDS, READ_COPIES * storedBytes(key, true));
    }

    /** Reserves a record that a replica loads within the current task. Returns {@code null} if there is no room. */
    public @Nullable MemoryHold tryHoldForReplica(Key key, boolean isOwner) {
        long bytes = READ_COPIES * storedBytes(key, isOwner);
        return bytes <= MemoryBudget.SMALL_BYTES ? MemoryHold.untracked() : tryHold(MemoryPool.PEER_OUTPUT, bytes);
    }

    private @Nullable MemoryHold tryHold(MemoryPool pool, long bytes) {
        MemoryHold hold = shard.ports.memory().hold(pool);
        if (hold.tryAdd(bytes)) {
            return hold;
        }
        shard.ports.memory().countRefusal(AdmissionMetrics.ShedReason.MEMORY);
        return null;
    }
}
