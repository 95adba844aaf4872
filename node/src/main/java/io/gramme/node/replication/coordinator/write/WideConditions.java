package io.gramme.node.replication.coordinator.write;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.ServingCheck;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.Quorums;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.read.QuorumRead;
import io.gramme.node.replication.coordinator.relay.WideRead;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.StoredRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads from other regions before a write that depends on their versions; any other write starts at once. There are two
 * such cases. The conditions, forced deletes and removals of a write that asks for other regions are judged over those
 * regions. And the context of a removal from a document may come from another region, with elements that have not
 * arrived here.
 *
 * <p>The read precedes the document's queue, so that local patches never wait behind it. Its result joins the write's
 * own quorum read. Confined to the shard's event loop.
 */
final class WideConditions {
    private static final int RETRY_AFTER_MILLIS = 100;

    private final LocalWrites local;
    private final Shard shard;
    private final ClientWrite write;
    private final Route route;

    WideConditions(LocalWrites local, ClientWrite write, Route route) {
        this.local = local;
        this.shard = local.shard;
        this.write = write;
        this.route = route;
    }

    void start() {
        WriteRequest request = write.request();
        boolean removes = request.changesDocument(write.bucket())
                && (!(request.mutation() instanceof Mutation.Patch patch)
                        || patch.parsed().removes());
        boolean wide = write.regions() != RegionQuorum.LOCAL && (removes || WriteConditions.needRead(request));
        CausalContext session = removes ? lacking(request.context()) : null;
        if ((!wide && session == null) || WriteConditions.lackOfContext(request, route) != null) {
            local.coordinate(write, route);
            return;
        }
        ReadRequest read = new ReadRequest(
                request.key(),
                null,
                null,
                request.budgetMillis(),
                false,
                session,
                request.requestId(),
                request.phases(),
                write.regions());
        Quorums.Result quorum = Quorums.read(read, write.bucket(), shard.settings, route);
        ConsistencyLevel level = quorum.level();
        if (level == null) {
            write.onResult().accept(Invariants.present(quorum.failure(), "a quorum without level and failure"));
        } else {
            new WideRead(local.relays, route, read, level, this::onRead).start(0);
        }
    }

    /** Returns the context if this node's copy does not cover it; otherwise {@code null}. */
    private @Nullable CausalContext lacking(@Nullable CausalContext context) {
        if (context == null) {
            return null;
        }
        StoredRecord own =
                shard.ownedCopy(write.store(), route.partition(), write.key()).lookup();
        return own != null && own.record().context().covers(context) ? null : context;
    }

    /** Versions that no region has are left to the commit, which decides whether they were purged. */
    @SuppressWarnings("ReferenceEquality") // a new identity comes with a new store
    private void onRead(QuorumRead outcome) {
        QuorumRead.Merged read =
                outcome instanceof QuorumRead.Missed missed ? missed.uncovered() : (QuorumRead.Merged) outcome;
        Route now = Invariants.present(shard.route(write.key()), "a ring is never forgotten");
        RequestFailure closed = ServingCheck.refusal(now.ring());
        boolean sameRole =
                now.preferences().selfIsOwner() == route.preferences().selfIsOwner();
        if (read == null) {
            write.onResult().accept(((QuorumRead.Missed) outcome).failure());
        } else if (closed != null) {
            write.onResult().accept(closed);
        } else if (shard.store() != write.store() || !sameRole || !shard.mayIssueDots(now)) {
            String detail = "this node cannot coordinate the write now";
            write.onResult()
                    .accept(Failures.refused(RequestFailure.Reason.OVERLOADED, detail, RETRY_AFTER_MILLIS, now));
        } else {
            local.coordinate(write.after(read.merged()), now);
        }
    }
}
