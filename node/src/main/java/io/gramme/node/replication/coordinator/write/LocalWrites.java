package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.relay.Relays;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts the writes that this node coordinates. Confined to the shard's event loop. */
public final class LocalWrites {
    private static final int RETRY_AFTER_MILLIS = 100;

    final Shard shard;
    final Relays relays;
    final ForwardDelays forwardDelays = new ForwardDelays();
    final FullReads fullReads;
    final PatchQueues patches;

    public LocalWrites(Shard shard, Relays relays) {
        this.relays = relays;
        this.shard = shard;
        this.fullReads = new FullReads(shard);
        this.patches = new PatchQueues(shard, fullReads);
    }

    /**
     * Counts a write that needs other regions under the separate limit for such requests, before anything is applied.
     *
     * @return the failure to respond with, or {@code null} if the write may proceed
     */
    public @Nullable RequestFailure admit(WriteRequest request, Route route) {
        if (!route.ring().regions().isMultiRegion()) {
            return null;
        }
        BucketSettings bucket = shard.ports.buckets().settings(request.key().bucket());
        return Quorums.writeRegions(request.options(), bucket) == RegionQuorum.LOCAL
                ? null
                : relays.admit(request.timeline(), route);
    }

    public void start(ShardStore store, Route route, WriteRequest request, Consumer<WriteResult> onResult) {
        shard.recordMemory.await(request, route, onResult, (hasWaited, onWritten) -> {
            ClientWrite write = ClientWrite.of(this, store, request, onWritten);
            if (hasWaited) {
                resume(write, route, newestRoute -> begin(write, newestRoute));
            } else {
                begin(write, route);
            }
        });
    }

    private void begin(ClientWrite write, Route route) {
        if (route.ring().regions().isMultiRegion()) {
            new MultiRegionConditions(this, write, route).start();
        } else {
            coordinate(write, route);
        }
    }

    /** Continues a write with the newest route after a wait, unless this node may no longer coordinate it. */
    @SuppressWarnings("ReferenceEquality") // a new identity comes with a new store
    void resume(ClientWrite write, Route route, Consumer<Route> next) {
        Route currentRoute = Invariants.checkNotNull(shard.route(write.key()), "a ring is never forgotten");
        RequestFailure refusal = ServingCheck.refusal(currentRoute.ring());
        boolean sameRole =
                currentRoute.preferences().selfIsOwner() == route.preferences().selfIsOwner();
        if (refusal != null) {
            write.onResult().accept(refusal);
        } else if (shard.store() != write.store() || !sameRole || !shard.mayIssueDots(currentRoute)) {
            String detail = "this node cannot coordinate the write now";
            write.onResult()
                    .accept(Failures.refused(
                            RequestFailure.Reason.OVERLOADED, detail, RETRY_AFTER_MILLIS, currentRoute));
        } else {
            next.accept(currentRoute);
        }
    }

    void coordinate(ClientWrite write, Route route) {
        Quorums.Result quorum = Quorums.write(write.request().options(), write.bucket(), shard.settings, route);
        ConsistencyLevel level = quorum.level();
        if (level != null && write.request().needsMajority(write.bucket(), route.ring())) {
            level = level.withMajorityOf(route.preferences().current());
        }
        RequestFailure refusal =
                level == null ? quorum.failure() : WriteConditions.checkDeleteContext(write.request(), route);
        if (level == null || refusal != null) {
            write.onResult().accept(Invariants.checkNotNull(refusal, "a quorum without level and failure"));
        } else if (write.request().changesDocument(write.bucket())) {
            patches.submit(write, route, level);
        } else {
            new WriteOperation(write, route, level, this).advance();
        }
    }

    /** Whether only an owner may coordinate the write. */
    public boolean needsOwner(WriteRequest request, Route route) {
        BucketSettings bucket = shard.ports.buckets().settings(request.key().bucket());
        return request.changesDocument(bucket) || request.needsMajority(bucket, route.ring());
    }

    /** Whether the write changes a document. */
    boolean changesDocument(WriteRequest request) {
        return request.changesDocument(
                shard.ports.buckets().settings(request.key().bucket()));
    }
}
