package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.relay.MultiRegionRead;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.StoredRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads from other regions before a write that depends on their versions; any other write starts at once. There are two
 * such cases. The conditions, forced deletes and removals of a write that asks for other regions are evaluated over
 * those regions. And the context of a removal from a document may come from another region, with elements that have not
 * arrived here.
 *
 * <p>The read precedes the document's queue, so that local patches never wait behind it. Its result joins the write's
 * own quorum read. Confined to the shard's event loop.
 */
final class MultiRegionConditions {

    private final LocalWrites localWrites;
    private final Shard shard;
    private final ClientWrite write;
    private final Route route;

    MultiRegionConditions(LocalWrites localWrites, ClientWrite write, Route route) {
        this.localWrites = localWrites;
        this.shard = localWrites.shard;
        this.write = write;
        this.route = route;
    }

    void start() {
        WriteRequest request = write.request();
        boolean removes = request.changesDocument(write.bucket())
                && (!(request.mutation() instanceof Mutation.Patch patch)
                        || patch.parsed().canRemove());
        boolean needsOtherRegions =
                write.regions() != RegionQuorum.LOCAL && (removes || WriteConditions.needsRead(request));
        CausalContext missingContext = removes ? contextIfUncovered(request.context()) : null;
        if ((!needsOtherRegions && missingContext == null)
                || WriteConditions.checkDeleteContext(request, route) != null) {
            localWrites.coordinate(write, route);
            return;
        }
        ReadRequest read = new ReadRequest(
                request.key(),
                null,
                null,
                request.deadline(),
                false,
                missingContext,
                request.requestId(),
                request.timeline(),
                write.regions());
        Quorums.Result quorum = Quorums.read(read, write.bucket(), shard.settings, route);
        ConsistencyLevel level = quorum.level();
        if (level == null) {
            write.onResult().accept(Invariants.checkNotNull(quorum.failure(), "a quorum without level and failure"));
        } else {
            new MultiRegionRead(localWrites.relays, route, read, level, this::onRead).start(0);
        }
    }

    /** Returns the context if this node's copy does not cover it; otherwise {@code null}. */
    private @Nullable CausalContext contextIfUncovered(@Nullable CausalContext context) {
        if (context == null) {
            return null;
        }
        StoredRecord localCopy =
                shard.ownedCopy(write.store(), route.partition(), write.key()).lookup();
        return localCopy != null && localCopy.record().context().covers(context) ? null : context;
    }

    /** Versions that no region has are left to the commit, which decides whether they were purged. */
    private void onRead(QuorumRead outcome) {
        QuorumRead.Merged read =
                outcome instanceof QuorumRead.Failed missed ? missed.staleResult() : (QuorumRead.Merged) outcome;
        if (read == null) {
            write.onResult().accept(((QuorumRead.Failed) outcome).failure());
        } else {
            localWrites.resume(
                    write,
                    route,
                    newestRoute -> localWrites.coordinate(write.afterRemoteRead(read.merged()), newestRoute));
        }
    }
}
